import type { History } from "./history.ts";
import type { LineColumns } from "./line-columns.ts";
import type { Op } from "./op.ts";
import { OPEN } from "./operation-columns.ts";
import { wasServed } from "./served.ts";

/** An operation's `f`. Read-only transactions are a type of their own, because they can hide an outage of writes. */
export function operationType({ f, value }: Pick<Op, "f" | "value">): string {
  const readsOnly =
    f === "txn" &&
    Array.isArray(value) &&
    value.every((it) => Array.isArray(it) && (it[0] === "r" || it[0] === "rp"));
  return readsOnly ? "read-only txn" : f;
}

/** {@link operationType} for the invocation at a position. */
export function operationTypeAt(lines: LineColumns, at: number): string {
  const f = lines.f(at);
  return f === "txn" ? operationType({ f, value: lines.value(at) }) : f;
}

/** The lines of some client operations. */
export interface ClientLines {
  /** In ascending order. */
  readonly positions: Int32Array;
  /** Whether the line at a position shows that the system served a client. */
  isServed(at: number): boolean;
}

/** The lines of all client operations. */
export function clientLines(history: History): ClientLines {
  return history.view(allClientLines);
}

/** The lines of each operation type, in order of first use. */
export function linesByType(history: History): ReadonlyMap<string, ClientLines> {
  return history.view(splitByType);
}

function allClientLines({ lineCount, lines }: History): ClientLines {
  const positions = new Int32Array(lineCount);
  let count = 0;
  for (let at = 0; at < lineCount; at++) if (!lines.isNemesis(at)) positions[count++] = at;
  return { positions: positions.subarray(0, count), isServed: (at) => wasServedAt(lines, at) };
}

function splitByType({ columns, lineCount, lines }: History): ReadonlyMap<string, ClientLines> {
  const codes = new Map<string, number>();
  const counts: number[] = [];
  const codeAt = new Int32Array(lineCount).fill(-1);
  for (let row = 0; row < columns.count; row++) {
    const invoke = columns.invoke(row);
    const completion = columns.completion(row);
    const type = operationTypeAt(lines, invoke);
    let code = codes.get(type);
    if (code === undefined) {
      code = counts.push(0) - 1;
      codes.set(type, code);
    }
    codeAt[invoke] = code;
    if (completion !== OPEN) codeAt[completion] = code;
    counts[code] = (counts[code] as number) + (completion === OPEN ? 1 : 2);
  }
  const positions = counts.map((count) => new Int32Array(count));
  for (let at = lineCount - 1; at >= 0; at--) {
    const code = codeAt[at] as number;
    if (code === -1) continue;
    const place = (counts[code] as number) - 1;
    counts[code] = place;
    (positions[code] as Int32Array)[place] = at;
  }
  const isServed = (at: number): boolean => wasServedAt(lines, at);
  return new Map(
    [...codes].map(([type, code]) => [
      type,
      { positions: positions[code] as Int32Array, isServed },
    ]),
  );
}

function wasServedAt(lines: LineColumns, at: number): boolean {
  return wasServed({ type: lines.type(at), error: lines.error(at) });
}

const READING_TYPES = new Set([
  "read",
  "get",
  "read-only txn",
  "read-log",
  "scan",
  "compare",
  "list",
  "find",
  "poll",
  "poll-watches",
  "watch",
  "assign",
]);

/** Whether an operation may change data. A node that is cut off can often still complete the others. */
export function isWrite({ f, value = null }: Partial<Pick<Op, "f" | "value">>): boolean {
  return f !== undefined && !READING_TYPES.has(operationType({ f, value }));
}
