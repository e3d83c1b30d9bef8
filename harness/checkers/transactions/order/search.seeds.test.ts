import { expect, it } from "vitest";
import { History } from "../../../core/history/history.ts";
import { random } from "../../../core/random.ts";
import { TRANSACTION_MODELS } from "../../../core/verdicts/consistency.ts";
import { registerDependencies } from "../complete/dependencies.ts";
import { RULES } from "../complete/rules.ts";
import { WorkBudget } from "../complete/work-budget.ts";
import { transactionHistoryOf } from "../input/transaction-history-of.ts";
import { resolveReads } from "../levels/resolve-reads.ts";
import { historyOf } from "../levels/testing/sessions.ts";
import { simulatedStore } from "../serial/testing/simulated-store.ts";
import { modelsByDefinition } from "../testing/models-by-definition.ts";
import { partOf } from "./part.ts";
import { searchOrder } from "./search.ts";

const CASES = 40 * Number(process.env.CASES_FACTOR ?? 1);
const budget = WorkBudget.of({ timeoutMs: Infinity });

function wholeOf(history) {
  const transactions = transactionHistoryOf(history, "rw-register");
  const dependencies = registerDependencies(transactions, resolveReads(transactions, null));
  return partOf(dependencies, [...dependencies.committed.keys()]);
}

/** Whether every order of the writers that the cycles mention satisfies all assumptions of some cycle. */
function coversEveryOrder({ history }, cycles) {
  const nameOf = ({ assumes, op }) => `${history.opKeys[op]} ${assumes.toSorted()}`;
  const assumed = cycles.map((cycle) => cycle.filter(({ assumes }) => assumes !== undefined));
  const pairs = [...new Set(assumed.flat().map(nameOf))];
  const holds = (sides, edge) =>
    ((sides >> pairs.indexOf(nameOf(edge))) & 1) === Number(edge.assumes[0] < edge.assumes[1]);
  return Array.from({ length: 2 ** pairs.length }).every((_, sides) =>
    assumed.some((edges) => edges.every((edge) => holds(sides, edge))),
  );
}

it("agrees with brute force under both guides, and its cycles cover every order of the writes", {
  timeout: 3_600_000,
}, () => {
  const seen = new Set();
  for (let seed = 0; seed < CASES; seed++) {
    const shape = { sessions: 3, transactions: 5, opsEach: 3, keys: 3, reads: 50, faults: 3 };
    const history = historyOf(simulatedStore(seed, { ...shape, isolation: "snapshot-isolation" }));
    const [part, holding] = [wholeOf(history), modelsByDefinition(history)];
    for (const model of TRANSACTION_MODELS.filter((each) => RULES[each] !== null))
      for (const guide of ["recorded", "inferred"]) {
        const result = searchOrder(part, RULES[model], budget.atMost(1_000_000), guide);
        expect(result === true, `${model}, ${guide}, seed ${seed}`).toBe(holding.has(model));
        if (result !== true) expect(coversEveryOrder(part, result)).toBe(true);
        seen.add(result === true ? "valid" : result.length > 1 ? "cases" : "cycle");
      }
  }
  expect(seen).toEqual(new Set(["valid", "cases", "cycle"]));
});

it("inference decides a shuffled history on which the recorded order is stuck", () => {
  const shape = { sessions: 10, transactions: 800, opsEach: 6, keys: 300, reads: 50, faults: 0 };
  const rng = random(1, "shuffle");
  const shuffled = simulatedStore(1, { ...shape, isolation: "snapshot-isolation" })
    .flat()
    .map((transaction) => [rng.below(1_000_000), transaction])
    .sort(([a], [b]) => a - b)
    .map(([, transaction]) => transaction);
  const part = wholeOf(new History(historyOf([shuffled]).ops, { hasRealTime: false }));
  const search = (guide) =>
    searchOrder(part, RULES["snapshot-isolation"], budget.atMost(2_500_000), guide);
  expect([search("recorded"), search("inferred")]).toEqual(["unknown", true]);
});
