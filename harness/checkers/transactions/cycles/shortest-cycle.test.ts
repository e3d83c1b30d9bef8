import fc from "fast-check";
import { expect, it } from "vitest";
import { analyzeListAppend } from "../analyze-list-append.ts";
import { type Graph, isTime } from "../graph/graph.ts";
import { OK, type TransactionHistory } from "../input/transaction-history.ts";
import { transactionHistoryOf } from "../input/transaction-history-of.ts";
import { randomLists } from "../testing/random-lists.ts";
import { txnHistory } from "../testing/txn-lines.ts";

it("reports a shortest cycle, counting consecutive time edges as one step", () => {
  let seen = 0;
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const made = transactionHistoryOf(txnHistory(randomLists(seed)), "list-append");
      const { cycles, reasons } = analyzeListAppend(made);
      if (cycles.length === 0) return;
      seen++;
      const shortest = Math.min(...cycles.map(({ edges }) => edges.length));
      expect(shortest).toBe(girth(made, reasons.graph));
    }),
    { numRuns: 1_000 },
  );
  expect(seen).toBeGreaterThan(200);
});

/** The length of a shortest cycle of dependencies and real-time order, by checking every pair of transactions. */
function girth(history: TransactionHistory, graph: Graph): number {
  const size = graph.vertexCount;
  const { completedAt, invokedAt, outcomes } = history;
  const steps = Array.from({ length: size }, (_, from) =>
    Array.from({ length: size }, (_, to) => {
      const places = Array.from(graph.targets.keys()).slice(
        graph.starts[from],
        graph.starts[from + 1],
      );
      const isData = places.some((at) => graph.targets[at] === to && !isTime(graph.kinds[at] ?? 0));
      const isLater = outcomes[from] === OK && (completedAt[from] ?? 0) < (invokedAt[to] ?? 0);
      return isData || (isLater && outcomes[to] !== 2) ? 1 : Number.POSITIVE_INFINITY;
    }),
  );
  for (let via = 0; via < size; via++)
    for (const row of steps)
      for (let to = 0; to < size; to++)
        row[to] = Math.min(row[to] ?? 0, (row[via] ?? 0) + (steps[via]?.[to] ?? 0));
  return Math.min(...steps.map((row, at) => row[at] ?? 0));
}
