import type { Checker } from "../../harness/checkers/checker.ts";
import { isolation } from "../../harness/checkers/transactions/levels/isolation.ts";
import { ISOLATION_MODELS } from "../../harness/checkers/transactions/levels/isolation-level.ts";
import { modelsImpliedBy } from "../../harness/checkers/transactions/models.ts";
import type { TransactionModel } from "../../harness/core/verdicts/consistency.ts";

/** Models that every run reports on, whether or not they are claimed. */
const MEASURED: readonly TransactionModel[] = ["read-atomic", "causal-cerone"];

/** For registers, the `isolation` checker is stricter than Adya: reads within a transaction must be monotonic. */
const STRONGER_THAN_ITS_NAME: readonly TransactionModel[] = ["read-committed"];

/**
 * Decides read atomic and causal consistency, which no cycle of single dependencies shows, and any other claimed model
 * that can be decided. Sessions are ignored, because stronger models need not preserve them. The result is invalid only
 * if a claimed or implied model is definitely violated.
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
      const valid = !broken.some(([model]) => binding.has(model as TransactionModel));
      return { ...result, valid };
    },
  };
}
