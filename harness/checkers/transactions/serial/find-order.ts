import { BEGINNING } from "../levels/resolve-reads.ts";
import type { Choice, Choices } from "./choices.ts";
import type { OrderGraph } from "./order-graph.ts";
import { alternativesIn } from "./search/alternatives.ts";
import { decide as decideAll } from "./search/decide.ts";
import { CERTAIN, GrowingOrder } from "./search/growing-order.ts";
import { likelyOrder } from "./search/likely-order.ts";

/** The work that `decide` does between two calls of its `isLate`. */
const STEPS_PER_CALL = 8_192;

/** Both orders of two writers are impossible, or the known edges already form a cycle. */
export interface Impossible {
  /** Null if no single pair of writers is the cause. */
  readonly choice: Choice | null;
  /** The number of open choices that the search had to try. If 0, every edge in the graph is certain. */
  readonly tried: number;
}

export type OrderVerdict =
  | { readonly holds: true }
  | { readonly holds: false; readonly impossible: Impossible }
  | { readonly holds: "unknown" };

/** Called regularly with an estimate of the steps of work since the last call. True ends the search. */
export type IsLate = (steps: number) => boolean;

export interface SearchOptions {
  /** By transaction: when it completed, if known. The search tries orders close to completion order first. */
  readonly endedAt: Float64Array;
  readonly isLate: IsLate;
}

/**
 * Whether the writers of each key can be ordered without a cycle, given the known edges (a polygraph, Papadimitriou
 * 1979). Choices with only one possible side are resolved first, as in Cobra (OSDI 2020). A search decides the rest.
 */
export function findOrder(
  graph: OrderGraph,
  choices: Choices,
  { endedAt, isLate }: SearchOptions,
): OrderVerdict {
  addInitialReads(graph, choices);
  const left = saturate(graph, choices, isLate);
  if (left === "unknown") return { holds: "unknown" };
  if ("impossible" in left)
    return { holds: false, impossible: { choice: left.impossible, tried: 0 } };
  const certain = new GrowingOrder(likelyOrder(graph, endedAt));
  for (const edge of graph.edges)
    graph.forEachStep(edge, (from, to) => certain.add(from, to, CERTAIN));
  const alternatives = alternativesIn(graph, choices, left.open);
  const holds = decideAll(certain, alternatives, () => isLate(STEPS_PER_CALL));
  if (holds === null) return { holds: "unknown" };
  if (holds) return { holds };
  return { holds, impossible: { choice: null, tried: alternatives.length } };
}

/** A transaction that read a key's initial value precedes every writer of that key. */
function addInitialReads(graph: OrderGraph, { readersOf, writersOf }: Choices): void {
  writersOf.forEach((writers, key) => {
    for (const reader of readersOf(key, BEGINNING))
      for (const writer of writers)
        if (writer !== reader)
          graph.add({
            from: reader,
            to: writer,
            isAnti: true,
            reason: { kind: "beginning", key },
          });
  });
}

function pairsIn({ writersOf }: Choices): readonly Choice[] {
  return writersOf.flatMap((writers, key) =>
    writers.flatMap((first, at) =>
      writers.slice(at + 1).map((second): Choice => ({ key, writers: [first, second] })),
    ),
  );
}

/** Resolves forced choices until none is left. */
function saturate(
  graph: OrderGraph,
  choices: Choices,
  isLate: IsLate,
): { readonly open: readonly Choice[] } | { readonly impossible: Choice | null } | "unknown" {
  let left = pairsIn(choices);
  for (;;) {
    if (!graph.close()) return { impossible: null };
    if (isLate(2 * left.length + (graph.edges.length * graph.vertexCount) / 512)) return "unknown";
    const still: Choice[] = [];
    for (const choice of left) {
      const [a, b] = choice.writers;
      const mayBeFirst = isPossible(graph, choices, choice.key, [a, b]);
      const mayBeSecond = isPossible(graph, choices, choice.key, [b, a]);
      if (!mayBeFirst && !mayBeSecond) return { impossible: choice };
      if (mayBeFirst && mayBeSecond) still.push(choice);
      else decide(graph, choices, choice.key, mayBeFirst ? [a, b] : [b, a]);
    }
    if (still.length === left.length) return { open: still };
    left = still;
  }
}

type Decision = readonly [first: number, second: number];

function isPossible(
  graph: OrderGraph,
  { readersOf }: Choices,
  key: number,
  [first, second]: Decision,
): boolean {
  const readers = readersOf(key, first);
  if (graph.wouldClose(first, second, false)) return false;
  return readers.every((reader) => reader === second || !graph.wouldClose(reader, second, true));
}

function decide(
  graph: OrderGraph,
  { readersOf }: Choices,
  key: number,
  [first, second]: Decision,
): void {
  graph.add({ from: first, to: second, isAnti: false, reason: { kind: "chosen", key } });
  for (const reader of readersOf(key, first))
    if (reader !== second)
      graph.add({
        from: reader,
        to: second,
        isAnti: true,
        reason: { kind: "overwritten", key, writer: first },
      });
}
