import { FAIL, NO_WRITE, OK, type TransactionHistory } from "../input/transaction-history.ts";
import { forEachListRead, type ListOrders, listOf } from "../versions/list-orders.ts";
import { type AddEdge, type EdgeSource, RW, WR, WW } from "./graph.ts";
import { isLastValue, type UnreadAppends } from "./unread-appends.ts";

/**
 * The ww, wr and rw edges between transactions that accessed the same list. Elements that were never appended, or whose
 * transaction failed, are skipped, so their neighbors in the list become adjacent.
 *
 * A reader of the last value missed every append that no read shows. On a crowded key, it gets an edge only to the
 * append that completed first.
 *
 * The last writer gets ww edges only to unread appends that committed. An indeterminate transaction may have been
 * rolled back after it was read. Read uncommitted permits that, but a write-only cycle would wrongly rule it out. A
 * cycle through a reader rules out only models that forbid aborted reads.
 */
export function listAppendEdges(
  history: TransactionHistory,
  orders: ListOrders,
  unread: UnreadAppends,
): EdgeSource {
  const chains = history.keys.map((_, key) => chainOf(history, orders, key));
  return (add) => {
    chains.forEach((chain, key) => {
      for (let at = 1; at < chain.versions.length; at++)
        add(
          chain.writers[at - 1] as number,
          chain.writers[at] as number,
          WW,
          chain.versions[at] as number,
        );
      const last = chain.writers.at(-1);
      if (last !== undefined)
        for (const version of unread.versions[key] ?? []) {
          const writer = writerOf(history, version);
          if (history.outcomes[writer] === OK) add(last, writer, WW, version);
        }
    });
    addReads(add, history, { orders, unread, chains });
  };
}

/** The appends to a list whose order is known, without the skipped elements. */
interface Chain {
  readonly versions: readonly number[];
  readonly writers: readonly number[];
  /** By prefix length of the longest list: the number of chain elements in that prefix. */
  readonly before: Int32Array;
}

function chainOf(history: TransactionHistory, orders: ListOrders, key: number): Chain {
  const agreed = orders.agreedLengths[key] as number;
  const list = agreed === 0 ? [] : listOf(history, orders.longestReads[key] as number);
  const versions: number[] = [];
  const writers: number[] = [];
  const before = new Int32Array(agreed + 1);
  for (let at = 0; at < agreed; at++) {
    const version = list[at] as number;
    const writer = writerOf(history, version);
    if (writer !== NO_WRITE && history.outcomes[writer] !== FAIL) {
      versions.push(version);
      writers.push(writer);
    }
    before[at + 1] = versions.length;
  }
  return { versions, writers, before };
}

interface Context {
  readonly orders: ListOrders;
  readonly chains: readonly Chain[];
  readonly unread: UnreadAppends;
}

function addReads(
  add: AddEdge,
  history: TransactionHistory,
  { chains, orders, unread }: Context,
): void {
  forEachListRead(history, (read, key, _, length) => {
    const chain = chains[key];
    const agreed = orders.agreedLengths[key] as number;
    const reader = history.opTransactions[read] as number;
    if (length > agreed || chain === undefined) {
      addWriterOfLast(add, history, read);
      return;
    }
    const seen = chain.before[length] as number;
    if (seen > 0) add(chain.writers[seen - 1] as number, reader, WR, read);
    if (seen < chain.writers.length) add(reader, chain.writers[seen] as number, RW, read);
    else if (isLastValue(history, orders, key, length)) {
      const missed = unread.versions[key] ?? [];
      const isCrowded = unread.crowdedKeys.has(key);
      for (const version of isCrowded ? firstOther(history, missed, reader) : missed)
        add(reader, writerOf(history, version), RW, read);
    }
  });
}

/** Even if reads disagree on the order of a list, the reader saw its last element. */
function addWriterOfLast(add: AddEdge, history: TransactionHistory, read: number): void {
  const writer = writerOf(history, history.opVersions[read] as number);
  if (writer !== NO_WRITE && history.outcomes[writer] !== FAIL)
    add(writer, history.opTransactions[read] as number, WR, read);
}

function firstOther(
  history: TransactionHistory,
  versions: readonly number[],
  reader: number,
): readonly number[] {
  const first = versions.find((version) => writerOf(history, version) !== reader);
  return first === undefined ? [] : [first];
}

function writerOf({ opTransactions, versionWriters }: TransactionHistory, version: number): number {
  const op = versionWriters[version] as number;
  return op === NO_WRITE ? NO_WRITE : (opTransactions[op] as number);
}
