import { partitionPoint } from "../../../core/values/binary-search.ts";

/** The transaction that wrote the initial state of every key. */
export const INITIAL = 0;

/**
 * Committed transactions and their reads-from relation. Transaction 0 is the {@link INITIAL} state: it precedes all
 * others and has no session. Only external reads are stored (those before the transaction's own write of the key), in
 * program order. A transaction's writes are stored as its keys, in ascending order.
 */
export interface Committed {
  readonly transactionCount: number;
  readonly keyCount: number;
  /** The transactions of each session, in its order. */
  readonly sessions: readonly Int32Array[];
  /** By transaction, -1 for the initial one. */
  readonly sessionOf: Int32Array;
  /** By transaction: its position in its session, from 1. The initial transaction has 0. */
  readonly placeOf: Int32Array;
  /** The reads of transaction t are those from `readStart[t]` to before `readStart[t + 1]`. */
  readonly readStart: Int32Array;
  readonly readKey: Int32Array;
  /** By read, the transaction whose write it returned. */
  readonly readFrom: Int32Array;
  /** The keys written by transaction t are those from `writeStart[t]` to before `writeStart[t + 1]`. */
  readonly writeStart: Int32Array;
  readonly writeKey: Int32Array;
}

/** Whether a transaction wrote a key. The initial transaction wrote every key. */
export function writes(history: Committed, transaction: number, key: number): boolean {
  if (transaction === INITIAL) return true;
  const { writeKey, writeStart } = history;
  const end = writeStart[transaction + 1] as number;
  const at = partitionPoint(
    writeStart[transaction] as number,
    end,
    (w) => (writeKey[w] as number) < key,
  );
  return at < end && writeKey[at] === key;
}

/** The transaction that a read belongs to. */
export function readerOf({ readStart, transactionCount }: Committed, read: number): number {
  return partitionPoint(1, transactionCount, (t) => (readStart[t] as number) <= read) - 1;
}
