import { expect, it } from "vitest";
import { type Graph, graphOf, NO_DETAIL, REALTIME, RW, WR, WW } from "../graph/graph.ts";
import { findCycles } from "./find-cycles.ts";

it("finds the shortest cycle of each kind, and each distinct shape once", () => {
  const whole = graph([0, 1, WW], [1, 2, WW], [2, 0, RW], [1, 0, WR], [3, 4, WR], [4, 3, WW]);
  expect(found(whole)).toEqual(["G1c: 0 1", "G-single: 0 0 2"]);
  expect(found(graph([0, 1, WW], [1, 0, WW], [2, 3, WW], [3, 2, WW]))).toEqual(["G0: 0 0"]);
});

it("classifies cycles by the positions of their rw edges", () => {
  expect(found(graph([0, 1, RW], [1, 0, RW]))).toEqual(["G2-item: 2 2"]);
  expect(found(graph([0, 1, RW], [1, 2, WW], [2, 3, RW], [3, 0, WR]))).toEqual([
    "G-nonadjacent: 0 2 1 2",
  ]);
  expect(found(graph([0, 1, RW], [1, 0, REALTIME]))).toEqual(["G-single-realtime: 2 4"]);
});

it("counts consecutive time edges as one step", () => {
  const late = [1, 2, 3, 4].map((at) => [at, at + 1, REALTIME] as const);
  const whole = graph([0, 1, WR], ...late, [5, 0, RW], [5, 6, WW], [6, 7, WR], [7, 5, RW]);
  expect(found(whole)).toEqual(["G-single: 0 1 2", "G-single-realtime: 1 4 2"]);
  expect(found(graph(...late, [5, 6, REALTIME], [6, 1, RW]))).toEqual(["G-single-realtime: 2 4"]);
});

it("finds nothing in an acyclic graph", () => {
  expect(found(graph([0, 1, WW], [0, 2, RW], [1, 2, WR]))).toEqual([]);
});

function graph(...edges: readonly (readonly [from: number, to: number, kind: number])[]): Graph {
  const vertexCount = 1 + Math.max(...edges.flatMap(([from, to]) => Math.max(from, to)));
  return graphOf(vertexCount, [
    (add) => {
      for (const [from, to, kind] of edges) add(from, to, kind, NO_DETAIL);
    },
  ]);
}

/** The name and edge kinds of each cycle, starting with the lowest kind. */
function found(within: Graph): readonly string[] {
  return findCycles(within).map(({ edges, name }) => {
    const kinds = edges.map(({ at }) => within.kinds[at]);
    const rotations = kinds.map((_, at) => [...kinds.slice(at), ...kinds.slice(0, at)].join(" "));
    return `${name}: ${rotations.sort()[0]}`;
  });
}
