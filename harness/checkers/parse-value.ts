import { z } from "zod";
import type { Op } from "../core/history/op.ts";
import { wrongLine } from "../core/history/wrong-line.ts";
import type { Json } from "../core/values/json.ts";

/** A value that is only compared, so that its contents need no validation. */
export const anyValue = z.custom<Json>((value) => value !== undefined);

/** @throws UsageError if the operation's value does not match the schema. */
export function parseValue<Value>(op: Op, schema: z.ZodType<Value>): Value {
  const parsed = schema.safeParse(op.value);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  const where = issue?.path.length ? `Field '${issue.path.join(".")}': ` : "";
  const what = `'${op.f}' has the value ${JSON.stringify(op.value).slice(0, 100)}`;
  throw wrongLine(
    op,
    what,
    `${where}${issue?.message}. The workload's README describes each value.`,
  );
}
