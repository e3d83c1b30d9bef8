import type { TransactionHistory } from "../input/transaction-history.ts";
import { BEGINNING, type Reads } from "../levels/resolve-reads.ts";
import { vertexOfRead } from "../versions/register-accesses.ts";
import type { RegisterOrder } from "../versions/register-order.ts";
import { crowdedAmong } from "./crowds.ts";
import { type EdgeSource, type Graph, RW, WR, WW } from "./graph.ts";

interface Evidence {
  readonly order: RegisterOrder;
  readonly reads: Reads;
}

/** The readers of each version, and the versions with too many reader-writer pairs. */
export interface Overwrites {
  /** By vertex of the version order. */
  readonly readers: ReadonlyMap<number, readonly number[]>;
  /** See `crowdedAmong`. */
  readonly crowdedVersions: ReadonlySet<number>;
}

export function overwritesOf(history: TransactionHistory, { order, reads }: Evidence): Overwrites {
  const readers = readersByVertex(history, reads);
  const pairs: (readonly [number, number])[] = [];
  forEachOverwritten(history, order.graph, (from, edgeIndexes) => {
    if (edgeIndexes.length > 1)
      pairs.push([from, edgeIndexes.length * (readers.get(from)?.length ?? 0)]);
  });
  return { readers, crowdedVersions: new Set(crowdedAmong(pairs)) };
}

/**
 * The ww, wr and rw edges between transactions that accessed the same register. The detail of a ww or rw edge is the
 * version-order edge that implies it. The detail of a wr edge is the read operation.
 *
 * Each reader of a crowded version gets an edge only to the overwriting transaction that completed first.
 */
export function registerEdges(
  history: TransactionHistory,
  { order, reads }: Evidence,
  { crowdedVersions, readers }: Overwrites,
): EdgeSource {
  const { opTransactions, versionCount } = history;
  return (add) => {
    forEachOverwritten(history, order.graph, (from, edgeIndexes) => {
      const writers = edgeIndexes.map((at) => writerOf(history, order.graph.targets[at] as number));
      edgeIndexes.forEach((at, i) => {
        if (from < versionCount) add(writerOf(history, from), writers[i] as number, WW, at);
      });
      const isCrowded = crowdedVersions.has(from);
      for (const reader of readers.get(from) ?? [])
        for (const [i, at] of edgeIndexes.entries()) {
          add(reader, writers[i] as number, RW, at);
          if (isCrowded && writers[i] !== reader) break;
        }
    });
    reads.ops.forEach((op, at) => {
      const writer = reads.writers[at] as number;
      if (writer !== BEGINNING) add(writer, opTransactions[op] as number, WR, op);
    });
  };
}

function readersByVertex(
  history: TransactionHistory,
  reads: Reads,
): ReadonlyMap<number, readonly number[]> {
  const readers = new Map<number, number[]>();
  reads.ops.forEach((op, at) => {
    const vertex = vertexOfRead(history, reads, at);
    const reader = history.opTransactions[op] as number;
    const known = readers.get(vertex);
    if (known === undefined) readers.set(vertex, [reader]);
    else if (known.at(-1) !== reader) known.push(reader);
  });
  return readers;
}

/**
 * Calls `visit` for each version with the edges to its direct successors, sorted by their writers' completion. An
 * initial state keeps only its edges to versions with no other predecessor, because the others are implied.
 */
function forEachOverwritten(
  history: TransactionHistory,
  { starts, targets, vertexCount }: Graph,
  visit: (from: number, edgeIndexes: readonly number[]) => void,
): void {
  const { completedAt, versionCount } = history;
  const end = (at: number) => completedAt[writerOf(history, targets[at] as number)] as number;
  const hasEarlier = new Uint8Array(vertexCount);
  for (let at = 0; at < (starts[versionCount] as number); at++)
    hasEarlier[targets[at] as number] = 1;
  const seenFrom = new Int32Array(vertexCount).fill(-1);
  for (let from = 0; from < vertexCount; from++) {
    const edgeIndexes: number[] = [];
    for (let at = starts[from] as number; at < (starts[from + 1] as number); at++) {
      const to = targets[at] as number;
      if (seenFrom[to] === from || (from >= versionCount && hasEarlier[to] === 1)) continue;
      seenFrom[to] = from;
      edgeIndexes.push(at);
    }
    if (edgeIndexes.length > 0)
      visit(from, edgeIndexes.length > 1 ? edgeIndexes.sort(by(end)) : edgeIndexes);
  }
}

function by(measure: (at: number) => number): (left: number, right: number) => number {
  return (left, right) => {
    const [a, b] = [measure(left), measure(right)];
    return a === b ? left - right : a - b;
  };
}

function writerOf({ opTransactions, versionWriters }: TransactionHistory, version: number): number {
  return opTransactions[versionWriters[version] as number] as number;
}
