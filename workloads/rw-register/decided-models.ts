import { isolation } from "../../harness/checkers/transactions/levels/isolation.ts";
import { ISOLATION_MODELS } from "../../harness/checkers/transactions/levels/isolation-level.ts";
import { modelsImpliedBy } from "../../harness/checkers/transactions/models.ts";
import { STRONG_MODELS } from "../../harness/checkers/transactions/serial/strong-models.ts";
import type { JsonObject } from "../../harness/core/values/json.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import type { TransactionModel } from "../../harness/core/verdicts/consistency.ts";

/** Models that every run reports on, whether or not they are claimed. */
const MEASURED: readonly TransactionModel[] = ["read-atomic", "causal-cerone"];

/** For registers, the `isolation` checker is stricter than Adya: reads within a transaction must be monotonic. */
const STRONGER_THAN_ITS_NAME: readonly TransactionModel[] = ["read-committed"];

/**
 * Decides read atomic and causal consistency, which no cycle of single dependencies shows, and any other claimed model
 * that can be decided. Sessions are ignored, because stronger models need not preserve them. The result is invalid if a
 * claimed or implied model is violated, and unknown if a claimed model is undecided.
 */
export function decidedModels(claimed: readonly TransactionModel[]): Checker {
  const requested = ISOLATION_MODELS.filter(
    (model) =>
      MEASURED.includes(model) ||
      (claimed.includes(model) && !STRONGER_THAN_ITS_NAME.includes(model)),
  );
  const binding = new Set(claimed.flatMap((model) => [model, ...modelsImpliedBy(model)]));
  const inner = isolation({ initial: null, consistencyModels: requested, hasSessions: false });
  return {
    ...inner,
    async check(history, budget) {
      const result = await inner.check(history, budget);
      const models = result.details?.models;
      if (models === undefined) return result;
      const broken = Object.entries(models as object).filter(([, holds]) => holds === false);
      if (broken.some(([model]) => binding.has(model as TransactionModel)))
        return { ...result, valid: false };
      // `rw-register` decides the weak levels of histories that are too long for this checker's algorithm.
      const isOpen = STRONG_MODELS.some(
        ({ model }) => claimed.includes(model) && (models as JsonObject)[model] === "unknown",
      );
      return { ...result, valid: isOpen && !budget.allowUndecided ? "unknown" : true };
    },
  };
}
