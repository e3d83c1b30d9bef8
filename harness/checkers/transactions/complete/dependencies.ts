import {
  INFO,
  NO_WRITE,
  OK,
  READ,
  type TransactionHistory,
  UNKNOWN,
} from "../input/transaction-history.ts";
import { BEGINNING, type Reads } from "../levels/resolve-reads.ts";
import { forEachListRead, type ListOrders, listOf } from "../versions/list-orders.ts";

/** In `readFrom`: the operation is not a read of another transaction's write or of the initial state. */
export const NO_READ = -2;
/** In `readFrom`: the read fits several versions. */
export const OPEN_READ = -3;
/** In `ranks`: no read shows the version. It comes after all versions that have a rank. */
export const UNORDERED = 2 ** 31 - 1;

/** What the reads of a history show about its committed transactions, in one form for lists and registers. */
export interface Dependencies {
  readonly history: TransactionHistory;
  /**
   * By transaction: 1 if it succeeded, or if its outcome is unknown and another transaction may have read one of its writes. Omitting the
   * rest cannot cause a false alarm.
   */
  readonly committed: Uint8Array;
  /** By version: its place in the longest read of its list, or {@link UNORDERED}. Null for registers. */
  readonly ranks: Int32Array | null;
  /** By operation: the last other writer that it saw, `BEGINNING`, {@link OPEN_READ} or {@link NO_READ}. */
  readonly readFrom: Int32Array;
  /** By key, for a history on rows: the number of its committed writers. */
  readonly writerCounts?: Int32Array;
}

/** One edge of a counterexample. */
export interface Dependency {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** The read (wr, rw), the write of `to` (ww), or `NO_WRITE` for process and real-time order. */
  readonly op: number;
  /** The order of two writers that the edge assumes. Absent: the history shows the edge. */
  readonly assumes?: readonly [first: number, second: number];
  /** Whether `op` is an open read. `assumes` then orders the reader and a writer. */
  readonly isOpen?: true;
}

export function registerDependencies(history: TransactionHistory, reads: Reads): Dependencies {
  const committed = history.outcomes.map((outcome) => (outcome === OK ? 1 : 0));
  const readFrom = new Int32Array(history.opKinds.length).fill(NO_READ);
  reads.writers.forEach((writer, at) => {
    readFrom[reads.ops[at] as number] = writer;
    if (writer !== BEGINNING) committed[writer] = 1;
  });
  if (history.rows === undefined) return { history, committed, ranks: null, readFrom };
  const { keys, opKeys, opTransactions, opVersions, outcomes, versionWriters } = history;
  const hasOpenRead = new Uint8Array(keys.length);
  opVersions.forEach((version, op) => {
    if (version !== UNKNOWN) return;
    readFrom[op] = OPEN_READ;
    hasOpenRead[opKeys[op] as number] = 1;
  });
  // An indeterminate transaction can come last, which has the same effect as not committing.
  for (const op of versionWriters) {
    const writer = opTransactions[op] as number;
    if (hasOpenRead[opKeys[op] as number] === 1 && outcomes[writer] === INFO) committed[writer] = 1;
  }
  const writerCounts = new Int32Array(keys.length);
  const lastWriters = new Int32Array(keys.length).fill(-1);
  for (const op of versionWriters) {
    const [key, writer] = [opKeys[op] as number, opTransactions[op] as number];
    if (committed[writer] === 1 && lastWriters[key] !== writer)
      writerCounts[key] = (writerCounts[key] as number) + 1;
    lastWriters[key] = writer;
  }
  return { history, committed, ranks: null, readFrom, writerCounts };
}

/** The history must have no anomaly that read committed forbids: every read is then a prefix of the longest read of its key. */
export function listDependencies(
  history: TransactionHistory,
  { longestReads }: ListOrders,
): Dependencies {
  const { opKinds, opTransactions, outcomes, versionWriters } = history;
  const writerOf = (version: number) => opTransactions[versionWriters[version] as number] as number;
  const committed = outcomes.map((outcome) => (outcome === OK ? 1 : 0));
  const ranks = new Int32Array(history.versionCount).fill(UNORDERED);
  for (const read of longestReads)
    (read < 0 ? [] : listOf(history, read)).forEach((version, rank) => {
      ranks[version] = rank;
      committed[writerOf(version)] = 1;
    });
  const readFrom = new Int32Array(opKinds.length).fill(NO_READ);
  forEachListRead(history, (read) => {
    const last = listOf(history, read).findLast((each) => writerOf(each) !== opTransactions[read]);
    readFrom[read] = last === undefined ? BEGINNING : writerOf(last);
  });
  return { history, committed, ranks, readFrom };
}

/** The last write of a key by a transaction, or `NO_WRITE`. */
export function writeOf(
  { firstOps, opKeys, opKinds }: TransactionHistory,
  transaction: number,
  key: number,
): number {
  const first = firstOps[transaction] as number;
  for (let op = (firstOps[transaction + 1] as number) - 1; op >= first; op--)
    if (opKeys[op] === key && opKinds[op] !== READ) return op;
  return NO_WRITE;
}
