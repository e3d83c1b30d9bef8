import { NEVER, REGISTER_KINDS } from "porcupine-ts";
import type { History } from "../../../core/history/history.ts";
import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { JsonNumbers } from "../../../core/values/json-numbers.ts";
import { renderText } from "../../../core/verdicts/render.ts";
import { opRef, opRefs, text } from "../../../core/verdicts/text.ts";
import {
  type HistoryRows,
  historyRows,
  viewForInitial,
} from "../../linearizability/register-rows.ts";
import { NO_READ } from "./columns.ts";
import { INITIAL, THIN_AIR } from "./register-history.ts";

const { cas, read, write } = REGISTER_KINDS;
/** The number of the initial value in {@link HistoryRows}. */
const INITIAL_VALUE = 0;
const NO_ROW = -1;

/** A `RegisterHistory` in columns, with the rows of `History.columns`. */
export interface ResolvedRows {
  readonly rows: HistoryRows;
  readonly keys: readonly Json[];
  /** The index in `keys`. */
  readonly key: Int32Array;
  /** The row whose write was read, or `INITIAL`, `THIN_AIR` or `NO_READ`. */
  readonly source: Int32Array;
  /** 1 for completed operations, and for indeterminate ones whose value a kept operation read. */
  readonly isKept: Uint8Array;
  /** The session of each kept row. */
  readonly session: Int32Array;
  readonly sessionCount: number;
  /** 1 if the row read a value that has more than one possible writer. */
  readonly hasRival: Uint8Array;
  /** If a kept row did, and it did not just find a deleted key missing, a sentence that says so. */
  readonly ambiguous: string | null;
}

/** Matches each read to its write. Memoized. @throws UsageError for an operation that registers do not support. */
export const resolvedRows = viewForInitial((history, initial) =>
  resolve(history, historyRows(history, initial)),
);

function resolve(history: History, rows: HistoryRows): ResolvedRows {
  const { key, keys } = keysOf(history);
  const { source, hasRival } = sourcesOf(rows, key, keys.length);
  const isKept = keepWhatIsSeen(rows, source);
  const missing = missingValue(history, rows);
  // Any read of a missing key may have seen a delete with an unknown outcome.
  for (let row = 0; row < rows.count; row++)
    if (rows.kind[row] === write && rows.value[row] === missing) isKept[row] = 1;
  const doubtful = history.columns.find(
    (row) => hasRival[row] === 1 && isKept[row] === 1 && numberRead(rows, row) !== missing,
  );
  const ambiguous = doubtful === -1 ? null : ambiguity(history, rows, key, doubtful);
  return { rows, keys, key, source, hasRival, isKept, ...sessionsOf(history, isKept), ambiguous };
}

/** The number of the value that deletes write. Undefined if an indeterminate cas writes it too, because keeping that asserts its read. */
function missingValue({ columns, lines }: History, { kind, returnAt, value }: HistoryRows) {
  if (!lines.fNames.includes("delete")) return undefined;
  const missing = value[columns.find((row) => kind[row] === write && columns.f(row) === "delete")];
  const mayDelete = (row: number) =>
    kind[row] === cas && returnAt[row] === NEVER && value[row] === missing;
  return columns.some(mayDelete) ? undefined : missing;
}

/** Whether the row is a write, a delete or a cas that may have succeeded. */
export function isWriter({ kind }: HistoryRows, row: number): boolean {
  return kind[row] === write || kind[row] === cas;
}

/** The value that a read, a failed cas or another cas found. */
export function valueReadBy({ columns, lines }: History, { kind }: HistoryRows, row: number): Json {
  if (kind[row] === cas) return (lines.value(columns.invoke(row)) as readonly Json[])[0] as Json;
  const at = columns.completion(row);
  return columns.f(row) === "read" ? lines.value(at) : (lines.observed(at) as Json);
}

/** The number of the value that a row read, or null. */
function numberRead({ from, kind, value }: HistoryRows, row: number): number | null {
  if (kind[row] === read) return value[row] as number;
  return kind[row] === cas ? (from[row] as number) : null;
}

/** Numbers the keys in order of first use. Operations without a key have the key null. */
function keysOf({ columns, lines }: History) {
  const numbers = new JsonNumbers();
  const byCode = new Int32Array(lines.keyCodes).fill(-1);
  const key = new Int32Array(columns.count);
  for (let row = 0; row < columns.count; row++) {
    const at = columns.invoke(row);
    const code = lines.keyCode(at);
    if (byCode[code] === -1) byCode[code] = numbers.numberOf(lines.key(at) ?? null);
    key[row] = byCode[code] as number;
  }
  return { key, keys: numbers.values };
}

/** Works on one key at a time, so that one array can map the values of all keys to their writers. */
function sourcesOf(rows: HistoryRows, key: Int32Array, keyCount: number) {
  const firstRow = new Int32Array(keyCount).fill(NO_ROW);
  const nextRow = new Int32Array(rows.count);
  for (let row = rows.count - 1; row >= 0; row--) {
    nextRow[row] = firstRow[key[row] as number] as number;
    firstRow[key[row] as number] = row;
  }
  const source = new Int32Array(rows.count).fill(NO_READ);
  const hasRival = new Uint8Array(rows.count);
  /** An entry counts only while the key of its row is the current one. */
  const writerOf = new Int32Array(rows.valueCount).fill(NO_ROW);
  const isWrittenAgain = new Uint8Array(rows.count);
  const writerOn = (own: number, value: number): number => {
    const writer = writerOf[value] as number;
    return writer !== NO_ROW && key[writer] === own ? writer : NO_ROW;
  };
  for (const [own, first] of firstRow.entries()) {
    for (let row = first; row !== NO_ROW; row = nextRow[row] as number) {
      if (!isWriter(rows, row)) continue;
      const value = rows.value[row] as number;
      const earlier = writerOn(own, value);
      if (earlier === NO_ROW) writerOf[value] = row;
      else isWrittenAgain[earlier] = 1;
    }
    for (let row = first; row !== NO_ROW; row = nextRow[row] as number) {
      const value = numberRead(rows, row);
      if (value === null) continue;
      const writer = writerOn(own, value);
      const isInitial = value === INITIAL_VALUE;
      source[row] = isInitial ? INITIAL : writer === NO_ROW ? THIN_AIR : writer;
      if (writer !== NO_ROW && (isInitial || isWrittenAgain[writer] === 1)) hasRival[row] = 1;
    }
  }
  return { source, hasRival };
}

function keepWhatIsSeen(rows: HistoryRows, source: Int32Array): Uint8Array {
  const isKept = new Uint8Array(rows.count);
  for (let start = 0; start < rows.count; start++) {
    const hasEffect = rows.kind[start] === read || isWriter(rows, start);
    if (!hasEffect || rows.returnAt[start] === NEVER) continue;
    for (let row = start; row >= 0 && isKept[row] === 0; row = source[row] as number)
      isKept[row] = 1;
  }
  return isKept;
}

/** An indeterminate operation ends its session. Sessions without a kept operation get no number. */
function sessionsOf(history: History, isKept: Uint8Array) {
  const { columns, lines } = history;
  const indexOf = (row: number): number => history.indexAt(columns.invoke(row));
  const session = new Int32Array(columns.count);
  const current = new Int32Array(lines.processCodes).fill(-1);
  const isUsed: boolean[] = [];
  for (let row = 0, process = 0; row < columns.count; row++) {
    // The reads of a scan share its index, and only the first has its process.
    if (row === 0 || indexOf(row) !== indexOf(row - 1))
      process = lines.processCode(columns.invoke(row));
    if (current[process] === -1) current[process] = isUsed.push(false) - 1;
    const own = current[process] as number;
    session[row] = own;
    if (isKept[row] === 1) isUsed[own] = true;
    if (columns.outcome(row) === "info") current[process] = -1;
  }
  let sessionCount = 0;
  const numbers = isUsed.map((used) => (used ? sessionCount++ : -1));
  for (let row = 0; row < columns.count; row++)
    session[row] = numbers[session[row] as number] as number;
  return { session, sessionCount };
}

function ambiguity(history: History, rows: HistoryRows, key: Int32Array, reader: number): string {
  const { columns, lines } = history;
  const number = numberRead(rows, reader);
  const wrote = (row: number): boolean =>
    isWriter(rows, row) && key[row] === key[reader] && rows.value[row] === number;
  const first = columns.find(wrote);
  const second = columns.find((row) => row > first && wrote(row));
  const indexOf = (row: number): number => history.indexAt(columns.invoke(row));
  const name = canonicalJson(lines.key(columns.invoke(reader)) ?? null);
  const value = `${canonicalJson(valueReadBy(history, rows, reader))} of key ${name}`;
  const sources =
    number === INITIAL_VALUE
      ? text`is the initial value, and was also written at ${opRef(indexOf(first))}`
      : text`was written at ${opRefs([indexOf(first), indexOf(second)])}`;
  const reason = text`The value ${value} ${sources}, so the read at ${opRef(indexOf(reader))} has more than one possible source.`;
  return renderText(reason, history);
}
