import type { Choice, Choices } from "../choices.ts";
import type { OrderGraph } from "../order-graph.ts";

/** The edges of one of the two sides must hold. Each side is a flat list of vertices: from, to, from, to, ... */
export interface Alternative {
  /** Two transactions, in the order of the first side. The second side reverses them. */
  readonly writers: readonly [number, number];
  readonly sides: readonly [readonly number[], readonly number[]];
}

/** Two transactions write all their common keys in the same order, so those keys share one alternative. */
export function alternativesIn(
  graph: OrderGraph,
  choices: Choices,
  open: readonly Choice[],
): readonly Alternative[] {
  const byWriters = new Map<string, OpenAlternative>();
  for (const { key, writers } of open) {
    const name = writers.join();
    const known = byWriters.get(name);
    const own = known ?? { writers, sides: [[], []], hasReaders: false };
    if (known === undefined) byWriters.set(name, own);
    for (const [side, [first, second]] of [writers, [writers[1], writers[0]] as const].entries()) {
      const edges = own.sides[side] as number[];
      const add = (from: number, to: number) => edges.push(from, to);
      if (known === undefined) graph.forEachStep({ from: first, to: second, isAnti: false }, add);
      for (const reader of choices.readersOf(key, first)) {
        if (reader === second) continue;
        own.hasReaders = true;
        graph.forEachStep({ from: reader, to: second, isAnti: true }, add);
      }
    }
  }
  // Two writers without readers need no choice: any total order puts one before the other.
  return [...byWriters.values()].filter(({ hasReaders }) => hasReaders || graph.allowsSkew);
}

interface OpenAlternative extends Alternative {
  readonly sides: readonly [number[], number[]];
  hasReaders: boolean;
}
