import { z } from "zod";
import { messageOf, UsageError } from "../core/errors.ts";
import { NEMESIS } from "../core/ids.ts";
import { OP_TYPES, type Op } from "../core/op.ts";

/** Of what lines mean. The first line of a history.jsonl says it; readers of version 0.1.0 pass over it. */
const SCHEMA = 1;

/** One line of history.jsonl, without the line end. */
export function formatOp(op: Op): string {
  return JSON.stringify(op);
}

/** The same of the line that begins a file. */
export function formatFirstOp(op: Op): string {
  return JSON.stringify({ ...op, schema: SCHEMA });
}

/** A line was parsed as JSON: whatever it holds is JSON, and need not be walked through again. */
const jsonSchema = z.unknown();

/** What a line holds. */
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
 * Reads one line of a history; `previous` is the operation of the line before.
 *
 * @throws UsageError naming file, line and value.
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
    throw lineError(file, lineNumber, line, messageOf(cause), cause);
  }
  const op = isPlainOp(value) ? value : checkedOp(value, line, file, lineNumber);
  if (previous !== undefined && op.index <= previous.index) {
    const problem = `index ${op.index} does not come after index ${previous.index} of the line before`;
    throw lineError(file, lineNumber, line, problem, undefined);
  }
  return op;
}

/**
 * Whether the schema would take the value and change nothing, told faster, of what nearly all lines hold. No says nothing.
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

function isOpType(type: unknown): boolean {
  return type === "invoke" || type === "ok" || type === "info" || type === "fail";
}

function checkedOp(value: unknown, line: string, file: string, lineNumber: number): Op {
  const schema = typeof value === "object" && value !== null && "schema" in value && value.schema;
  if (typeof schema === "number" && schema > SCHEMA)
    throw new UsageError(`${file} has schema ${schema}; this version reads ${SCHEMA}`, {
      hint: "A newer Faultline wrote it: judge it with that one.",
    });
  const parsed = opSchema.safeParse(value);
  if (parsed.success) return parsed.data as Op;
  const problems = parsed.error.issues.map(
    (issue) => `${issue.path.join(".") || "line"}: ${issue.message}`,
  );
  throw lineError(file, lineNumber, line, problems.join("; "), parsed.error);
}

function lineError(
  file: string,
  lineNumber: number,
  line: string,
  problem: string,
  cause: unknown,
): UsageError {
  const shown = line.length > 200 ? `${line.slice(0, 200)}...` : line;
  return new UsageError(`${file}:${lineNumber}: not a history line: ${problem}\n  ${shown}`, {
    cause,
    hint: 'A line looks like {"index":7,"time":1250000,"process":3,"type":"invoke","f":"read","key":"k1","value":null}.',
  });
}

/** Whether a last line without a line end is whole, and not cut short by a crash. */
export function isWholeJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
