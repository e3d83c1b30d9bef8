import { BEGINNING } from "../levels/resolve-reads.ts";
import type { Choice, Choices } from "./choices.ts";
import type { OrderGraph } from "./order-graph.ts";
import { alternativesIn } from "./search/alternatives.ts";
import { decide as decideAll } from "./search/decide.ts";
import { CERTAIN, GrowingOrder } from "./search/growing-order.ts";
import { likelyOrder } from "./search/likely-order.ts";

/** The work that `decide` does between two calls of its `isLate`. */
const STEPS_PER_CALL = 8_192;

/** Both orders of two writers are impossible, or a circle is there without any choice. */
export interface Impossible {
  /** Null: what is known goes round by itself. */
  readonly choice: Choice | null;
  /** How many choices were only tried when it showed. 0: all that stands in the graph is certain. */
  readonly tried: number;
}

export type OrderVerdict =
  | { readonly holds: true }
  | { readonly holds: false; readonly impossible: Impossible }
  | { readonly holds: "unknown" };

/** Called regularly with an estimate of the steps of work since the last call. True ends the search. */
export type IsLate = (steps: number) => boolean;

/** What a search goes by besides what it looks for. */
export interface SearchOptions {
  /** By transaction: when it ended, as far as anybody knows. Orders near to that are tried first. */
  readonly endedAt: Float64Array;
  readonly isLate: IsLate;
}

/**
 * Whether the writers of each key can be put into an order so that nothing goes round, given edges that are certain (a polygraph,
 * Papadimitriou 1979). A choice of which one side is impossible is made at once (as in Cobra, OSDI 2020); what is left then is
 * searched for.
 */
export function findOrder(
  graph: OrderGraph,
  choices: Choices,
  { endedAt, isLate }: SearchOptions,
): OrderVerdict {
  addBeginnings(graph, choices);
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

/** Whoever read what was there before all comes before everybody who wrote. */
function addBeginnings(graph: OrderGraph, { readersOf, writersOf }: Choices): void {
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

/** Makes all choices that are forced, again and again. */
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
