import { watchHeap } from "../../../core/heap.ts";
import { jsonEqual } from "../../../core/values/json.ts";
import type { PlainAnomaly } from "../anomalies/anomaly.ts";
import { showJson } from "../input/show.ts";
import { FAIL } from "../input/transaction-history.ts";
import { fits, type Lookup, type Observed, type Predicate } from "./predicate.ts";
import type { RowHistory } from "./row-history.ts";
import type { Row, RowRead, RowTransaction, RowValue, RowVersion } from "./table.ts";

const HEAP_BYTES_PER_OBSERVATION = 100;

/**
 * Which of the rows that a predicate read omitted count as observed. `all` that ever matched can be quadratically many.
 * `recent` skips a version that was written after the read, or that an earlier read had already found overwritten. A model
 * with real-time order cannot show such a version to the read anyway.
 */
export type Omissions = "all" | "recent";

/** What one read, or the lookup of one write, shows about one row. */
export interface Observation {
  readonly transaction: number;
  readonly row: Row;
  readonly observed: Observed;
  /** The reader's own last write of the row, which the read contradicts. */
  readonly own: RowVersion | undefined;
  /** Whether an earlier read of the transaction returned the row. */
  readonly wasReturned: boolean;
}

export interface RowVisitor {
  write?(version: RowVersion, transaction: number): void;
  read(observation: Observation): void;
  anomaly(anomaly: PlainAnomaly): void;
}

/** Visits each transaction's writes, and its reads row by row. Reads that agree with the reader's own write are skipped. */
export function visitRows(history: RowHistory, omissions: Omissions, visitor: RowVisitor): void {
  const { table } = history;
  const windows = new Map<Predicate, Window>();
  /** By row: the last write, and the last read that returned or omitted it. */
  const written = new Array<RowVersion | undefined>(table.rows.length);
  const returnedBy = new Array<RowRead | undefined>(table.rows.length);
  const omittedBy = new Array<RowRead | undefined>(table.rows.length);
  /** By row: the last transaction to which a read returned it. */
  const returnedTo = new Array<RowTransaction | undefined>(table.rows.length);
  history.transactions.forEach((reader, transaction) => {
    const ownOf = ({ number }: Row) =>
      written[number]?.writer === reader ? written[number] : undefined;
    const observe = (row: Row, observed: Observed) => {
      watchHeap(HEAP_BYTES_PER_OBSERVATION, "Checking the predicate reads");
      const own = ownOf(row);
      const wasReturned = returnedTo[row.number] === reader;
      if (own === undefined || !fits(observed, own.value))
        visitor.read({ transaction, row, observed, own, wasReturned });
    };
    // Most lookups show nothing new, and each one can cost a search.
    const isRedundant = (row: Row, { isFound }: Lookup) =>
      ownOf(row) === undefined &&
      (isFound ? returnedTo[row.number] === reader : hasOneCreator(row));
    for (const step of reader.steps) {
      if (step.f === "no-row") {
        observe(table.rowOf(step.key), step.lookup);
        continue;
      }
      if ("row" in step) {
        if (step.lookup && !isRedundant(step.row, step.lookup)) observe(step.row, step.lookup);
        written[step.row.number] = step;
        visitor.write?.(step, transaction);
        continue;
      }
      const { predicate } = step;
      for (const { 0: key, 1: value } of step.returned) {
        const row = table.rowOf(key);
        const isRepeated = returnedBy[row.number] === step;
        if (predicate !== null && !predicate.matches(value))
          visitor.anomaly(wrongRow("predicate-mismatch", transaction, predicate, [key, value]));
        // A scan without a snapshot can meet a row again after it has changed.
        else if (predicate !== null && isRepeated && countOf(step, [key, value]) > 1)
          visitor.anomaly(wrongRow("duplicate-row", transaction, predicate, [key, value]));
        returnedBy[row.number] = step;
        observe(row, value);
        if (value !== null) returnedTo[row.number] = reader;
      }
      if (predicate === null) continue;
      if (!windows.has(predicate))
        windows.set(predicate, new Window(table.matching(predicate), omissions));
      for (const candidate of windows.get(predicate)?.candidatesFor(reader) ?? []) {
        const { isFinal, row, writer } = candidate.version;
        const own = ownOf(row);
        const isVisible =
          own === undefined ? isFinal && writer !== reader : own === candidate.version;
        if (omissions === "recent" && (writer?.invokedAt ?? -1) > reader.completedAt) break;
        if (returnedBy[row.number] === step) continue;
        if (
          omissions === "recent" &&
          own === undefined &&
          (writer?.completedAt ?? -1) < reader.invokedAt
        )
          candidate.goneAt = Math.min(candidate.goneAt, reader.completedAt);
        if (!isVisible || omittedBy[row.number] === step) continue;
        omittedBy[row.number] = step;
        observe(row, predicate);
      }
    }
  });
}

/** Whether a row starts absent, and is inserted only once. */
function hasOneCreator({ versions }: Row): boolean {
  const inserts = versions.filter(({ f, writer }) => f === "insert" && writer?.outcome !== FAIL);
  return versions[0].value === null && inserts.length === 1;
}

/** The matching versions that the reads of one predicate may see. Readers must come in the order of invocation. */
class Window {
  readonly #versions: readonly RowVersion[];
  readonly #omissions: Omissions;
  #candidates: { readonly version: RowVersion; goneAt: number }[] = [];
  #next = 0;

  constructor(versions: readonly RowVersion[], omissions: Omissions) {
    this.#versions = versions;
    this.#omissions = omissions;
  }

  candidatesFor({ completedAt, invokedAt }: RowTransaction) {
    if (this.#candidates.some(({ goneAt }) => goneAt < invokedAt))
      this.#candidates = this.#candidates.filter(({ goneAt }) => goneAt > invokedAt);
    for (; this.#next < this.#versions.length; this.#next++) {
      const version = this.#versions[this.#next] as RowVersion;
      if (this.#omissions === "recent" && (version.writer?.invokedAt ?? -1) > completedAt) break;
      this.#candidates.push({ version, goneAt: Infinity });
    }
    return this.#candidates;
  }
}

function countOf({ returned }: RowRead, row: RowValue): number {
  return returned.filter((each) => jsonEqual(each, row)).length;
}

function wrongRow(
  name: "predicate-mismatch" | "duplicate-row",
  transaction: number,
  { text }: Predicate,
  [key, value]: RowValue,
): PlainAnomaly {
  const problem = name === "duplicate-row" ? " twice" : ", which does not match";
  return {
    name,
    transactions: [transaction],
    key,
    explain: (nameOf) =>
      `${nameOf(transaction)}'s read of ${text} returned row ${showJson(key)} with the value ${showJson(value)}${problem}.`,
  };
}
