import { partitionPoint } from "../../../core/values/binary-search.ts";
import { RW, WR, WW } from "../graph/graph.ts";
import { NO_WRITE, OK, READ, type TransactionHistory } from "../input/transaction-history.ts";
import { BEGINNING, type Reads } from "../levels/resolve-reads.ts";
import { choicesIn } from "../serial/choices.ts";
import { forEachListRead, type ListOrders, listOf } from "../versions/list-orders.ts";

/** In `readFrom`: the operation is not a read of another transaction's write or of the initial state. */
export const NO_READ = -2;

/** What the reads of a history show about its committed transactions, in one form for lists and registers. */
export interface Dependencies {
  readonly history: TransactionHistory;
  /** By transaction: 1 if it succeeded, or if its outcome is unknown and another transaction read one of its writes. */
  readonly committed: Uint8Array;
  /** By key: the writers whose order a list read shows, in that order. */
  readonly ordered: readonly (readonly number[])[];
  /** By key: the other writers. They come after `ordered`, in an unknown order. */
  readonly unordered: readonly (readonly number[])[];
  /** By operation: the last other writer that it saw, `BEGINNING`, or {@link NO_READ}. */
  readonly readFrom: Int32Array;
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
}

export function registerDependencies(history: TransactionHistory, reads: Reads): Dependencies {
  const { took, writersOf } = choicesIn(history, reads);
  const readFrom = new Int32Array(history.opKinds.length).fill(NO_READ);
  reads.ops.forEach((op, at) => {
    readFrom[op] = reads.writers[at] as number;
  });
  return {
    history,
    committed: took,
    ordered: writersOf.map(() => []),
    unordered: writersOf,
    readFrom,
  };
}

/** The history must have no anomaly that read committed forbids: every read is then a prefix of the longest read of its key. */
export function listDependencies(
  history: TransactionHistory,
  { longestReads }: ListOrders,
): Dependencies {
  const { opKeys, opKinds, opTransactions, opVersions, outcomes, versionWriters } = history;
  const writerOf = (version: number) => opTransactions[versionWriters[version] as number] as number;
  const committed = outcomes.map((outcome) => (outcome === OK ? 1 : 0));
  const isRead = new Uint8Array(history.versionCount);
  const ordered = [...longestReads].map((read) => {
    const writers: number[] = [];
    for (const version of read < 0 ? [] : listOf(history, read)) {
      const writer = writerOf(version);
      isRead[version] = 1;
      committed[writer] = 1;
      if (writers.at(-1) !== writer) writers.push(writer);
    }
    return writers;
  });
  const unordered = ordered.map((): number[] => []);
  opKinds.forEach((kind, op) => {
    const [writer, key] = [opTransactions[op] as number, opKeys[op] as number];
    if (kind === READ || committed[writer] === 0 || isRead[opVersions[op] as number] === 1) return;
    const writers = unordered[key] as number[];
    if (writer !== ordered[key]?.at(-1) && writer !== writers.at(-1)) writers.push(writer);
  });
  const readFrom = new Int32Array(opKinds.length).fill(NO_READ);
  forEachListRead(history, (read) => {
    const last = listOf(history, read).findLast((each) => writerOf(each) !== opTransactions[read]);
    readFrom[read] = last === undefined ? BEGINNING : writerOf(last);
  });
  return { history, committed, ordered, unordered, readFrom };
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

/** The ww and wr edges that hold in every order of the writes. */
export function knownDependencies({
  history,
  ordered,
  readFrom,
  unordered,
}: Dependencies): Dependency[] {
  const edges: Dependency[] = [];
  ordered.forEach((writers, key) => {
    const add = (from: number, to: number) =>
      edges.push({ from, to, kind: WW, op: writeOf(history, to, key) });
    for (let at = 1; at < writers.length; at++)
      add(writers[at - 1] as number, writers[at] as number);
    const last = writers.at(-1);
    if (last !== undefined) for (const writer of unordered[key] ?? []) add(last, writer);
  });
  readFrom.forEach((from, op) => {
    if (from >= 0) edges.push({ from, to: history.opTransactions[op] as number, kind: WR, op });
  });
  return edges;
}

/** One candidate order of the writes of every key, derived from an order of all transactions. */
export class WriteOrder {
  readonly dependencies: Dependencies;
  /** By transaction: its position in the order. */
  readonly positions: Int32Array;
  /** By key: its writers, in order. */
  readonly writers: readonly (readonly number[])[];

  /** @param positions must agree with {@link knownDependencies}. */
  constructor(dependencies: Dependencies, positions: Int32Array) {
    this.dependencies = dependencies;
    this.positions = positions;
    const byPosition = (a: number, b: number) =>
      (positions[a] as number) - (positions[b] as number);
    this.writers = dependencies.ordered.map((known, key) =>
      known.concat((dependencies.unordered[key] ?? []).toSorted(byPosition)),
    );
  }

  /** The index of a writer among the writers of a key; -1 for `BEGINNING`. */
  indexOf(key: number, writer: number): number {
    if (writer === BEGINNING) return -1;
    const writers = this.writers[key] as readonly number[];
    const position = this.positions[writer] as number;
    return partitionPoint(
      0,
      writers.length - 1,
      (at) => (this.positions[writers[at] as number] as number) < position,
    );
  }

  /** The first writer that a read missed, if there is one. */
  firstMissedBy(read: number): number | undefined {
    const { history, readFrom } = this.dependencies;
    const key = history.opKeys[read] as number;
    const from = readFrom[read] as number;
    return from === NO_READ ? undefined : this.writers[key]?.[this.indexOf(key, from) + 1];
  }

  /** The ww edge between two writers of a key. */
  overwrite(key: number, from: number, to: number): Dependency {
    const op = writeOf(this.dependencies.history, to, key);
    return this.#assuming({ from, to, kind: WW, op }, key, from);
  }

  /** The rw edge from a read to a writer that it missed. */
  miss(read: number, to: number): Dependency {
    const { history, readFrom } = this.dependencies;
    const edge = { from: history.opTransactions[read] as number, to, kind: RW, op: read };
    return this.#assuming(edge, history.opKeys[read] as number, readFrom[read] as number);
  }

  #assuming(edge: Dependency, key: number, first: number): Dependency {
    const isKnown = this.indexOf(key, first) < (this.dependencies.ordered[key]?.length ?? 0);
    return isKnown ? edge : { ...edge, assumes: [first, edge.to] };
  }
}
