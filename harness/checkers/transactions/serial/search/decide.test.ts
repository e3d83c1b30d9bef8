import fc from "fast-check";
import { expect, it } from "vitest";
import { decide } from "./decide.ts";
import { CERTAIN, GrowingOrder } from "./growing-order.ts";

const VERTICES = 7;
const numRuns = Number(process.env.TXN_CASES ?? 5_000);

const vertex = fc.nat({ max: VERTICES - 1 });
const edge = fc.tuple(vertex, vertex).filter(([from, to]) => from !== to);
const alternative = fc
  .tuple(edge, fc.array(edge, { maxLength: 2 }), fc.array(edge, { maxLength: 2 }))
  .map(([[a, b], first, second]) => ({
    writers: [a, b] as const,
    sides: [
      [a, b, ...first.flat()],
      [b, a, ...second.flat()],
    ] as const,
  }));
/** Known edges point to higher vertices, so they form no cycle by themselves. */
const certain = fc
  .array(edge, { maxLength: 4 })
  .map((edges) => edges.map(([a, b]) => [Math.min(a, b), Math.max(a, b)] as const));

it("finds a solution exactly when some combination of sides is acyclic", () => {
  const seen = { true: 0, false: 0 };
  fc.assert(
    fc.property(certain, fc.array(alternative, { maxLength: 7 }), (edges, alternatives) => {
      const graph = new GrowingOrder(Int32Array.from({ length: VERTICES }, (_, at) => at));
      for (const [from, to] of edges) graph.add(from, to, CERTAIN);
      const holds = decide(graph, alternatives, () => false);
      expect(holds).toBe(someSides(edges.flat(), alternatives));
      seen[`${holds === true}`]++;
    }),
    { numRuns },
  );
  expect(Math.min(seen.true, seen.false)).toBeGreaterThan(numRuns / 50);
});

it("stops when isLate returns true", () => {
  // None of the ten vertices can be last.
  const writers = Array.from({ length: 10 }, (_, at) => at);
  const pairs = writers.flatMap((a) => writers.slice(a + 1).map((b) => [a, b] as const));
  const alternatives = pairs.map(([a, b]) => ({
    writers: [a, b] as const,
    sides: [
      [a, b, b, 10 + a],
      [b, a, a, 10 + b],
    ] as const,
  }));
  const graph = new GrowingOrder(Int32Array.from({ length: 20 }, (_, at) => at));
  for (const each of writers) graph.add(10 + each, each, CERTAIN);
  expect(decide(graph, alternatives, () => true)).not.toBe(true);
});

function someSides(
  edges: readonly number[],
  alternatives: readonly { readonly sides: readonly [readonly number[], readonly number[]] }[],
): boolean {
  const [first, ...rest] = alternatives;
  if (first === undefined) return !goesRound(edges);
  return first.sides.some((side) => someSides([...edges, ...side], rest));
}

function goesRound(edges: readonly number[]): boolean {
  const left = new Set(edges);
  const hasEarlier = (vertex: number) =>
    edges.some((to, at) => at % 2 === 1 && to === vertex && left.has(edges[at - 1] as number));
  for (let before = -1; before !== left.size; ) {
    before = left.size;
    for (const vertex of left) if (!hasEarlier(vertex)) left.delete(vertex);
  }
  return left.size > 0;
}
