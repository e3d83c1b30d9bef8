import { NEVER, REGISTER_KINDS } from "porcupine-ts";
import { requireHeap } from "../../../core/heap.ts";
import type { History } from "../../../core/history/history.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { deleteResults } from "../../linearizability/delete-results.ts";
import { type HistoryRows, viewForInitial } from "../../linearizability/register-rows.ts";
import { NO_READ } from "./columns.ts";
import {
  type Ambiguous,
  type RegisterHistory,
  type RegisterOp,
  THIN_AIR,
  type ThinAirRead,
} from "./register-history.ts";
import { isWriter, type ResolvedRows, resolvedRows, valueReadBy } from "./resolve.ts";

const { differs, nothing } = REGISTER_KINDS;

/** The heap for a {@link RegisterOp}, and for what the checkers of all models keep about it. */
const OP_HEAP_BYTES = 700;

/**
 * Converts reads, writes, deletes and compare-and-sets to the form that the consistency checkers use. Memoized.
 * @param initial the initial value of every key.
 * @returns {@link Ambiguous} if a value that was read has two possible writers.
 * @throws UsageError for an operation that registers do not support, and HeapShortage.
 */
export function registerHistoryOf(
  history: History,
  initial: Json = null,
): RegisterHistory | Ambiguous {
  return sharedRegisterHistory(history, initial);
}

const sharedRegisterHistory = viewForInitial((history, initial): RegisterHistory | Ambiguous => {
  const resolved = resolvedRows(history, initial);
  const { ambiguous } = resolved;
  if (ambiguous !== null) return { ambiguous };
  return { ...objectsOf(history, resolved), initial, deleteResults: deleteResults(history) };
});

function objectsOf(history: History, resolved: ResolvedRows): RegisterHistory {
  const { isKept, keys, rows, sessionCount, source } = resolved;
  requireHeap(rows.count * OP_HEAP_BYTES, `Checking the models of ${rows.count} operations`);
  const ids = new Int32Array(rows.count);
  for (let row = 1; row < rows.count; row++)
    ids[row] = (ids[row - 1] as number) + (isKept[row - 1] as number);
  const sessions: number[][] = Array.from({ length: sessionCount }, () => []);
  const ops: RegisterOp[] = [];
  for (let row = 0; row < rows.count; row++) {
    if (isKept[row] === 0) continue;
    const writer = source[row] as number;
    const reads = writer === NO_READ ? null : writer < 0 ? writer : (ids[writer] as number);
    const op = registerOp(history, resolved, row, ops.length, reads);
    ops.push(op);
    sessions[op.session]?.push(op.id);
  }
  return { keys, sessions, ops, thinAir: thinAirOf(history, resolved, ops), positions: history };
}

/** @param reads see {@link RegisterOp.reads}. */
export function registerOp(
  history: History,
  { hasRival, key, rows, session }: ResolvedRows,
  row: number,
  id: number,
  reads: number | null,
): RegisterOp {
  const { columns, lines } = history;
  const invoke = columns.invoke(row);
  const completion = columns.completion(row);
  const isOpen = rows.returnAt[row] === NEVER;
  const writes = isWriter(rows, row);
  const node =
    (columns.outcome(row) === "open" ? undefined : lines.node(completion)) ?? lines.node(invoke);
  // Avoids object spread, which is too slow to run once per operation.
  const op: RegisterOp = {
    id,
    session: session[row] as number,
    key: key[row] as number,
    f: writes ? (lines.f(invoke) as RegisterOp["f"]) : "read",
    reads,
    valueRead: reads === null ? null : valueReadBy(history, rows, row),
    valueWritten: writes ? valueWrittenBy(history, rows, row) : null,
    writes,
    callLine: history.indexAt(invoke),
    returnLine: isOpen ? Number.POSITIVE_INFINITY : history.indexAt(completion),
    callNs: lines.time(invoke),
    returnNs: isOpen ? Number.POSITIVE_INFINITY : lines.time(completion),
  };
  if (hasRival[row] === 1) Object.assign(op, { isOpen: true });
  return node === undefined ? op : Object.assign(op, { node });
}

function valueWrittenBy({ columns, lines }: History, { deleted }: HistoryRows, row: number): Json {
  const value = lines.value(columns.invoke(row));
  if (columns.f(row) === "delete") return deleted;
  return columns.f(row) === "cas" ? ((value as readonly Json[])[1] as Json) : value;
}

/** A read of a value whose write definitely failed is reported as an aborted read. */
function thinAirOf(
  history: History,
  { key, rows }: ResolvedRows,
  ops: readonly RegisterOp[],
): readonly ThinAirRead[] {
  const reads = ops.filter((op) => op.reads === THIN_AIR);
  if (reads.length === 0) return [];
  const { columns } = history;
  const failedWrites = new Map<string, number>();
  for (let row = 0; row < rows.count; row++) {
    const isWrite = columns.f(row) === "write" || columns.f(row) === "cas";
    if (!isWrite || (rows.kind[row] !== nothing && rows.kind[row] !== differs)) continue;
    const value = canonicalJson(valueWrittenBy(history, rows, row));
    failedWrites.set(`${key[row]} ${value}`, history.indexAt(columns.invoke(row)));
  }
  return reads.map((op) => ({
    id: op.id,
    failedWriteLine: failedWrites.get(`${op.key} ${canonicalJson(op.valueRead)}`) ?? null,
  }));
}
