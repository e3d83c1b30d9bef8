import { type Dependencies, NO_READ, OPEN_READ, UNORDERED } from "../complete/dependencies.ts";
import { type Graph, graphOf, NO_DETAIL, WR } from "../graph/graph.ts";
import { IntList } from "../input/int-list.ts";
import { isOmission, READ, type TransactionHistory } from "../input/transaction-history.ts";
import { BEGINNING } from "../levels/resolve-reads.ts";

export const NONE = -1;

/**
 * Some committed transactions of a history, renumbered from 0, with their accesses. An access is a read of another
 * transaction's write, or a transaction's last write of a key. Reads from transactions outside the part are dropped. That only
 * removes constraints, so a part without a valid order is a counterexample for the whole history.
 *
 * A version has the number of the access that wrote it. The initial version of key `k` is `accessCount + k`.
 */
export interface Part {
  readonly history: TransactionHistory;
  /** By transaction: its number in `history`. Ascending. */
  readonly transactions: readonly number[];
  /** Transaction `t` has the accesses `starts[t]` to `starts[t + 1] - 1`, in program order. */
  readonly starts: Int32Array;
  readonly accessCount: number;
  readonly keyCount: number;
  /** By access: its transaction, its key, and its operation in `history`. */
  readonly owners: Int32Array;
  readonly keys: Int32Array;
  readonly ops: Int32Array;
  /** By access: the version that it read. A write has its own number. */
  readonly versions: Int32Array;
  /** By write: its place among the appends that a list read shows, or `UNORDERED`. */
  readonly ranks: Int32Array;
  /** By write: the version of its key that its transaction read last, or {@link NONE}. */
  readonly replaced: Int32Array;
  /** From each version to the accesses that read it. */
  readonly readers: Graph;
  /** The open reads. They are numbered after the initial versions, and have entries in `owners`, `keys` and `ops`. */
  readonly open: {
    /** Transaction `t` has the open reads `starts[t]` to `starts[t + 1] - 1`. */
    readonly starts: Int32Array;
    /** By key: its writes, in the order of invocation. */
    readonly writes: readonly (readonly number[])[];
  };
}

/**
 * Takes time proportional to the size of the part.
 * @param transactions committed, in ascending order.
 * @param allowsPhantoms makes every row that a predicate read omitted an open read.
 */
export function partOf(
  dependencies: Dependencies,
  transactions: readonly number[],
  allowsPhantoms = false,
): Part {
  const { history, readFrom, writerCounts } = dependencies;
  const isOpen = (op: number) =>
    readFrom[op] === OPEN_READ ||
    (allowsPhantoms && readFrom[op] !== NO_READ && isOmission(history, op));
  const { keyNumbers, keys, ops, owners, ...part } = accessesOf(dependencies, transactions, isOpen);
  const starts = new Int32Array(transactions.length + 1);
  const writes = Array.from({ length: writerCounts ? part.keyCount : 0 }, (): number[] => []);
  const add = (owner: number, key: number, op: number) => {
    owners.push(owner);
    keys.push(key);
    ops.push(op);
  };
  if (writerCounts !== undefined) {
    const { firstOps, opKeys } = history;
    part.versions.forEach((version, access) => {
      if (version === access) writes[keys.at(access)]?.push(access);
    });
    for (let key = 0; key < part.keyCount; key++) add(NONE, key, NONE);
    starts[0] = ops.length;
    transactions.forEach((each, owner) => {
      for (let op = firstOps[each] as number; op < (firstOps[each + 1] as number); op++) {
        const key = isOpen(op) ? keyNumbers.get(opKeys[op] as number) : undefined;
        // A writer outside the part could explain the read.
        if (key !== undefined && writes[key]?.length === writerCounts[opKeys[op] as number])
          add(owner, key, op);
      }
      starts[owner + 1] = ops.length;
    });
  }
  const columns = { owners: owners.toArray(), keys: keys.toArray(), ops: ops.toArray() };
  return { history, transactions, ...part, ...columns, open: { starts, writes } };
}

function accessesOf(
  { history, ranks: versionRanks, readFrom }: Dependencies,
  transactions: readonly number[],
  isOpen: (op: number) => boolean,
) {
  const { firstOps, opKeys, opKinds, opVersions } = history;
  const size = 4 * transactions.length;
  const [owners, keys, ops] = [new IntList(size), new IntList(size), new IntList(size)];
  const [ranks, starts] = [new IntList(size), new Int32Array(transactions.length + 1)];
  const members = new Set(transactions);
  const keyNumbers = new Map<number, number>();
  /** By key, and then by transaction. Small maps are much faster than a single one. */
  const writes: Map<number, number>[] = [];
  const own = new Map<number, { last: number; rank: number }>();
  transactions.forEach((transaction, owner) => {
    const [first, end] = [firstOps[transaction] as number, firstOps[transaction + 1] as number];
    own.clear();
    for (let op = first; op < end; op++) {
      if (opKinds[op] === READ) continue;
      const rank = versionRanks?.[opVersions[op] as number] ?? UNORDERED;
      const key = opKeys[op] as number;
      own.set(key, { last: op, rank: Math.min(rank, own.get(key)?.rank ?? UNORDERED) });
    }
    for (let op = first; op < end; op++) {
      const [key, from] = [opKeys[op] as number, readFrom[op] as number];
      const write = own.get(key);
      const isWrite = write?.last === op;
      if (
        !isWrite &&
        (from === NO_READ || isOpen(op) || (from !== BEGINNING && !members.has(from)))
      )
        continue;
      const number = keyNumbers.get(key) ?? keyNumbers.size;
      if (number === keyNumbers.size) {
        keyNumbers.set(key, number);
        writes.push(new Map());
      }
      if (isWrite) writes[number]?.set(transaction, ops.length);
      owners.push(owner);
      keys.push(number);
      ops.push(op);
      ranks.push(isWrite ? write.rank : UNORDERED);
    }
    starts[owner + 1] = ops.length;
  });
  const accessCount = ops.length;
  const replaced = new Int32Array(accessCount).fill(NONE);
  const versions = ops.toArray().map((op, access) => {
    const from = readFrom[op] as number;
    if (from === NO_READ) return access;
    const ofKey = writes[keys.at(access)] as Map<number, number>;
    const version =
      from === BEGINNING ? accessCount + keys.at(access) : (ofKey.get(from) as number);
    const write = ofKey.get(history.opTransactions[op] as number);
    if (write !== undefined) replaced[write] = version;
    return version;
  });
  return {
    keyNumbers,
    starts,
    accessCount,
    keyCount: keyNumbers.size,
    owners,
    keys,
    ops,
    versions,
    ranks: ranks.toArray(),
    replaced,
    readers: graphOf(accessCount + keyNumbers.size, [
      (add) => versions.forEach((version, access) => void add(version, access, WR, NO_DETAIL)),
    ]),
  };
}

export function isOpenRead({ accessCount, keyCount }: Part, number: number): boolean {
  return number >= accessCount + keyCount;
}

/** Whether the history itself shows that `second` comes after `first`, given that some possible order has them that way. */
export function isKnownOrder(part: Part, first: number, second: number): boolean {
  return (
    first >= part.accessCount || part.ranks[first] !== UNORDERED || part.replaced[second] === first
  );
}

/** Calls `visit` for each access that read a version. */
export function forEachReader(
  { readers: { starts, targets } }: Part,
  version: number,
  visit: (read: number) => void,
): void {
  for (let at = starts[version] as number; at < (starts[version + 1] as number); at++)
    visit(targets[at] as number);
}
