import fc from "fast-check";
import { expect, it } from "vitest";
import { WorkBudget } from "../complete/work-budget.ts";
import { transactionHistoryOf } from "../input/transaction-history-of.ts";
import { historyOf } from "../levels/testing/sessions.ts";
import { checkStrongModel } from "../serial/check-strong-model.ts";
import { STRONG_MODELS } from "../serial/strong-models.ts";
import { simulatedStore } from "../serial/testing/simulated-store.ts";
import { fewestImpossible } from "./fewest-impossible.ts";

const all = Array.from({ length: 40 }, (_, at) => at);

it("keeps those that contradict each other, and no others", () => {
  fc.assert(
    fc.property(fc.uniqueArray(fc.nat({ max: 39 }), { minLength: 1, maxLength: 6 }), (guilty) => {
      const isImpossible = (some: readonly number[]) => guilty.every((each) => some.includes(each));
      const { isSmallest, transactions } = fewestImpossible(all, isImpossible);
      expect(isSmallest).toBe(true);
      expect(transactions).toEqual(guilty.toSorted((a, b) => a - b));
    }),
  );
});

it("reports when it reached its limit", () => {
  const isImpossible = (some: readonly number[]) => some.length === 400;
  const many = Array.from({ length: 400 }, (_, at) => at);
  expect(fewestImpossible(many, isImpossible)).toEqual({ transactions: many, isSmallest: false });
});

it("shrinks a no-order-of-writes counterexample", () => {
  const shape = { sessions: 10, transactions: 120, opsEach: 8, keys: 30, reads: 50, faults: 5 };
  const store = simulatedStore(2, { ...shape, isolation: "snapshot-isolation" });
  const history = transactionHistoryOf(historyOf(store), "rw-register");
  const strong = STRONG_MODELS.filter(({ model }) => model === "snapshot-isolation");
  const sizes = strong.map((each) => {
    const verdict = checkStrongModel(history, each, {
      initial: null,
      budget: WorkBudget.of({ timeoutMs: Infinity }),
    });
    return verdict.holds === false ? verdict.proofs[0]?.proof.nodes.length : null;
  });
  expect(sizes).toEqual([5]);
});
