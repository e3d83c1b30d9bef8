import { z } from "zod";
import { messageOf, UsageError } from "../core/errors.ts";
import { isOpType, OP_TYPES, type Op } from "../core/history/op.ts";
import { NEMESIS } from "../core/ids.ts";
import { notAnOperation } from "./reading/json-entry.ts";

/** The format version, stored in the first line of history.jsonl. Faultline 0.1.0 ignores it. */
const SCHEMA = 1;

/** One line of history.jsonl, without the line end. */
export function formatOp(op: Op): string {
  return JSON.stringify(op);
}

/** The first line also carries the schema version. */
export function formatFirstOp(op: Op): string {
  return JSON.stringify({ ...op, schema: SCHEMA });
}

/** Values come from `JSON.parse`, so they need no further validation. */
const jsonSchema = z.unknown();

export const opSchema = z.object({
  index: z.number().int().nonnegative(),
  time: z.number().int().nonnegative(),
  process: z.union([z.number().int().nonnegative(), z.literal(NEMESIS)]),
  type: z.enum(OP_TYPES),
  f: z.string().min(1),
  key: jsonSchema.optional(),
  value: jsonSchema.default(null),
  node: z.string().optional(),
  error: jsonSchema.optional(),
  observed: jsonSchema.optional(),
});

/**
 * Parses one line of a history. `previous` is the operation on the previous line.
 * @throws UsageError that names the file, the line and the value.
 */
export function parseHistoryLine(
  line: string,
  file: string,
  lineNumber: number,
  previous: Op | undefined,
): Op {
  let value: unknown;
  try {
    value = JSON.parse(line);
  } catch (cause) {
    throw notAnOperation(file, lineNumber, messageOf(cause), line, cause);
  }
  const op = isPlainOp(value) ? value : checkedOp(value, line, file, lineNumber);
  if (previous !== undefined && op.index <= previous.index) {
    const problem = `index ${op.index} does not come after index ${previous.index} of the line before`;
    throw notAnOperation(file, lineNumber, problem, line);
  }
  return op;
}

/**
 * A fast path for typical lines: true if the schema would accept the value unchanged. False means that the schema must
 * decide.
 */
function isPlainOp(value: unknown): value is Op {
  if (typeof value !== "object" || value === null) return false;
  const op = value as Partial<Record<keyof Op, unknown>>;
  if (!isNatural(op.index) || !isNatural(op.time) || !isNatural(op.process)) return false;
  if (!isOpType(op.type) || typeof op.f !== "string" || op.f === "") return false;
  if (op.value === undefined) return false;
  let known = 6;
  if (op.key !== undefined) known++;
  if (op.error !== undefined) known++;
  if (op.observed !== undefined) known++;
  if (op.node !== undefined) {
    if (typeof op.node !== "string") return false;
    known++;
  }
  for (const _ in op) known--;
  return known === 0;
}

function isNatural(value: unknown): boolean {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

function checkedOp(value: unknown, line: string, file: string, lineNumber: number): Op {
  const schema = typeof value === "object" && value !== null && "schema" in value && value.schema;
  if (typeof schema === "number" && schema > SCHEMA)
    throw new UsageError(`${file} has schema ${schema}; this version reads ${SCHEMA}`, {
      hint: "A newer version of Faultline wrote this file. Use that version to check it.",
    });
  const parsed = opSchema.safeParse(value);
  if (parsed.success) return parsed.data as Op;
  const problems = parsed.error.issues.map(
    (issue) => `${issue.path.join(".") || "line"}: ${issue.message}`,
  );
  throw notAnOperation(file, lineNumber, problems.join("; "), line, parsed.error);
}

/** Whether a last line without a newline is complete, rather than truncated by a crash. */
export function isWholeJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
