import fc from "fast-check";
import { expect, it } from "vitest";
import { WorkBudget } from "../complete/work-budget.ts";
import { transactionHistoryOf } from "../input/transaction-history-of.ts";
import { randomRegisters } from "../testing/random-registers.ts";
import { txnHistory } from "../testing/txn-lines.ts";
import { checkStrongModel } from "./check-strong-model.ts";
import { STRONG_MODELS } from "./strong-models.ts";
import { holdsByDefinition } from "./testing/strong-by-definition.ts";

const UNHURRIED = { initial: null, budget: WorkBudget.of({ timeoutMs: Infinity }) };
const numRuns = 1_000 * Number(process.env.CASES_FACTOR ?? 1);

it("agrees with a brute-force search on every model", () => {
  fc.assert(
    fc.property(fc.nat(), fc.constantFrom(...STRONG_MODELS), (seed, strong) => {
      const history = txnHistory(randomRegisters(seed));
      const made = transactionHistoryOf(history, "rw-register");
      const { holds } = checkStrongModel(made, strong, UNHURRIED);
      expect(holds).toBe(holdsByDefinition(history, strong.model));
    }),
    { numRuns },
  );
});

it("the random histories include valid and invalid ones for every model", () => {
  for (const strong of STRONG_MODELS) {
    const verdicts = new Set<unknown>();
    for (let seed = 0; seed < 100; seed++) {
      const made = transactionHistoryOf(txnHistory(randomRegisters(seed)), "rw-register");
      verdicts.add(checkStrongModel(made, strong, UNHURRIED).holds);
    }
    expect([...verdicts].sort()).toEqual([false, true]);
  }
});
