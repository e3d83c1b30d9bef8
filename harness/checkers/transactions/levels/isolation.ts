import { UsageError } from "../../../core/errors.ts";
import type { Json } from "../../../core/values/json.ts";
import type { Checker } from "../../../core/verdicts/checker.ts";
import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import { proofDetails } from "../../../core/verdicts/transaction-proof.ts";
import type { CheckerResult } from "../../../core/verdicts/verdict.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { TRANSACTION_ANOMALIES } from "../anomalies/meanings.ts";
import { WorkBudget } from "../complete/work-budget.ts";
import { independently } from "../independently.ts";
import { OK } from "../input/transaction-history.ts";
import { transactionHistoryOf } from "../input/transaction-history-of.ts";
import { withoutRealTime } from "../without-real-time.ts";
import { ISOLATION_MODELS } from "./isolation-level.ts";
import { checkIsolationLevels, type IsolationLevelsResult, levelDetails } from "./levels.ts";
import { checkRequestedModels } from "./requested-models.ts";

export const ISOLATION: NamedChecker = {
  name: "isolation",
  summary:
    "register transactions: finds the strongest of read-committed, read-atomic and causal that holds; can also decide serializable and snapshot-isolation",
  uses: ["consistencyModels", "initial"],
  create: ({ consistencyModels, initial }) => isolation({ consistencyModels, initial }),
};

export interface IsolationOptions {
  /** The initial value of every register, in addition to null. */
  readonly initial: Json;
  /** The models that must hold. Default: causal, the strongest level. */
  readonly consistencyModels?: readonly TransactionModel[] | null;
  /**
   * Whether read committed, read atomic and causal consistency include session order, as their authors define them.
   * Without session order, every stronger model implies them. Default: true.
   */
  readonly hasSessions?: boolean;
}

/**
 * Finds the strongest isolation level of a register history (none, read-committed, read-atomic or causal) and a
 * counterexample to the next. The details list `strongest`, `holds` and `violated`. A level in neither list is
 * undecided.
 *
 * By default, the result is valid if causal holds. With `consistencyModels`, each model is decided separately and
 * listed in `models`. This includes serializability and snapshot isolation, with their session and real-time variants.
 * A valid result is a proof, not just an absence of findings.
 * @throws UsageError for a model that it cannot decide.
 */
export function isolation({
  consistencyModels,
  hasSessions = true,
  initial,
}: IsolationOptions): Checker {
  for (const model of consistencyModels ?? [])
    if (!ISOLATION_MODELS.includes(model))
      throw new UsageError(`The checker isolation cannot decide ${model}`, {
        hint: `It decides ${ISOLATION_MODELS.join(", ")}. For other models, use the rw-register or list-append checker.`,
      });
  return independently({
    name: "isolation",
    anomalies: TRANSACTION_ANOMALIES,
    async check(history, limits) {
      const budget = WorkBudget.of(limits);
      const transactions = transactionHistoryOf(history, "rw-register");
      if (!transactions.outcomes.includes(OK))
        return {
          valid: "unknown",
          reason: "No transaction is known to have committed, so there is nothing to check.",
        };
      const levels = checkIsolationLevels(transactions, initial, { hasSessions });
      const { setAside } = transactions;
      const others = setAside.length > 0 ? { setAside } : {};
      if (!consistencyModels) return { ...resultOf(levels), ...others };
      const requested = checkRequestedModels(transactions, levels, {
        consistencyModels,
        initial,
        budget,
      });
      return { ...withoutRealTime(requested, history, consistencyModels), ...others };
    },
  });
}

function resultOf(levels: IsolationLevelsResult): CheckerResult {
  const { anomalies, doubt, proofs, tooLong } = levels;
  const details = levelDetails(levels);
  const [first] = anomalies;
  const broken =
    first === undefined ? "" : `${details.violated[0]} does not hold (${first.anomaly})`;
  const known = doubt ?? tooLong ?? `the strongest level that holds is ${details.strongest}`;
  return {
    valid: anomalies.length > 0 ? false : doubt === null && tooLong === null ? true : "unknown",
    reason: [broken, known].filter((part) => part !== "").join("; "),
    ...(anomalies.length > 0 && { findings: anomalies }),
    details: { ...details, ...(proofs.length > 0 && proofDetails(proofs)) },
  };
}
