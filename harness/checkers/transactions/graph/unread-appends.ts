import { APPEND, FAIL, type TransactionHistory } from "../input/transaction-history.ts";
import { forEachListRead, type ListOrders, listOf } from "../versions/list-orders.ts";
import { crowdedAmong } from "./crowds.ts";

/**
 * Appends that no read shows, by transactions that did not fail. If they took effect, they follow every element that
 * was read. An indeterminate transaction may not have taken effect, but no cycle passes through it unless one of its
 * writes was read.
 */
export interface UnreadAppends {
  /** By key: the versions in order of completion. Empty if reads disagree on the order of the list. */
  readonly versions: readonly (readonly number[])[];
  /** Keys with too many pairs of a last-value reader and an unread append: see `crowdedAmong`. */
  readonly crowdedKeys: ReadonlySet<number>;
}

export function unreadAppends(history: TransactionHistory, orders: ListOrders): UnreadAppends {
  const versions = unreadVersions(history, orders);
  const readers = new Int32Array(history.keys.length);
  forEachListRead(history, (_, key, __, length) => {
    if (isLastValue(history, orders, key, length)) readers[key] = (readers[key] as number) + 1;
  });
  const pairs = versions.map(
    ({ length }, key) => [key, length * (readers[key] as number)] as const,
  );
  return { versions, crowdedKeys: new Set(crowdedAmong(pairs)) };
}

/** Whether a read of this length saw the key's longest list, and all reads agree with that list. */
export function isLastValue(
  { listLengths }: TransactionHistory,
  { agreedLengths, longestReads }: ListOrders,
  key: number,
  length: number,
): boolean {
  const longest = longestReads[key] as number;
  return longest !== -1 && length === agreedLengths[key] && length === listLengths[longest];
}

function unreadVersions(
  history: TransactionHistory,
  { agreedLengths, incompatibleReads, longestReads }: ListOrders,
): readonly (readonly number[])[] {
  const { completedAt, listLengths, opKeys, opKinds, opTransactions, opVersions, outcomes } =
    history;
  const isRead = new Uint8Array(history.versionCount);
  for (const read of [...longestReads, ...incompatibleReads])
    if (read >= 0) for (const version of listOf(history, read)) isRead[version] = 1;
  const unread: number[][] = history.keys.map(() => []);
  opKinds.forEach((kind, op) => {
    const version = opVersions[op] as number;
    const isAppend = kind === APPEND && outcomes[opTransactions[op] as number] !== FAIL;
    if (isAppend && isRead[version] === 0) unread[opKeys[op] as number]?.push(version);
  });
  const end = (version: number) => {
    const op = history.versionWriters[version] as number;
    return completedAt[opTransactions[op] as number] as number;
  };
  return unread.map((versions, key) => {
    const longest = longestReads[key] as number;
    const isAgreed = longest < 0 || agreedLengths[key] === listLengths[longest];
    return isAgreed ? versions.sort((left, right) => end(left) - end(right)) : [];
  });
}
