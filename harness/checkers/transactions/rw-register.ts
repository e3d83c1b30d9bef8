import type { Json } from "../../core/values/json.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { TransactionModel } from "../../core/verdicts/consistency.ts";
import type { NamedChecker } from "../named-checker.ts";
import { resultOf } from "./analysis-result.ts";
import { analyzeRegisters, type RegisterAnalysis } from "./analyze-registers.ts";
import { TRANSACTION_ANOMALIES } from "./anomalies/meanings.ts";
import { registerDecider } from "./complete/deciders.ts";
import { WorkBudget } from "./complete/work-budget.ts";
import { independently } from "./independently.ts";
import { OK, type TransactionHistory } from "./input/transaction-history.ts";
import { transactionHistoryOf } from "./input/transaction-history-of.ts";
import { checkPredicates } from "./rows/check-predicates.ts";
import { hasRows, RowHistory } from "./rows/row-history.ts";
import { assumptionsOf, strongAnalysis } from "./serial/strong-analysis.ts";
import { STRONG_MODELS } from "./serial/strong-models.ts";
import type { RegisterAssumptions } from "./versions/register-order.ts";
import { defaultTransactionModels, withoutRealTime } from "./without-real-time.ts";

export const RW_REGISTER: NamedChecker = {
  name: "rw-register",
  summary:
    "register transactions: finds anomalies, with counterexamples, and the isolation levels that they rule out",
  uses: ["consistencyModels", "initial", "assumptions"],
  create: ({ assumptions, consistencyModels, initial }) =>
    rwRegister({ ...assumptions, consistencyModels, initial }),
};

const NOTHING_COMMITTED = {
  valid: "unknown",
  reason: "No transaction is known to have committed, so there is nothing to check.",
} as const;

export interface RwRegisterOptions extends RegisterAssumptions {
  /**
   * The models that must hold. Default: strict-serializable, or strong-session-serializable without real-time order.
   */
  readonly consistencyModels?: readonly TransactionModel[] | null;
  /** The initial value of every register, in addition to null. Default: null. */
  readonly initial?: Json;
}

/**
 * Checks transactions that read and write registers, also with inserts, deletes and predicate reads. It searches for Elle's anomalies, and then runs a complete check of the
 * requested models. The options add assumptions about the order of each key's versions. The details are
 * those of `listAppend`. The result is unknown if nothing committed, if a model is undecided, or if a value was written twice and nothing else is wrong.
 *
 * The checker throws a UsageError for transactions on anything but registers.
 */
export function rwRegister({
  consistencyModels,
  initial = null,
  ...assumptions
}: RwRegisterOptions = {}): Checker {
  return independently({
    name: "rw-register",
    anomalies: TRANSACTION_ANOMALIES,
    async check(history, limits) {
      const budget = WorkBudget.of(limits);
      const models = consistencyModels ?? defaultTransactionModels(history);
      if (hasRows(history, initial)) {
        const rows = new RowHistory(history);
        if (!rows.transactions.some(({ outcome }) => outcome === OK)) return NOTHING_COMMITTED;
        return checkPredicates(rows, { ...limits, assumptions, budget, models });
      }
      const transactions = transactionHistoryOf(history, "rw-register");
      if (!transactions.outcomes.includes(OK)) return NOTHING_COMMITTED;
      const analysis =
        cleanAnalysis(transactions, models, assumptions, initial) ??
        analyzeRegisters(transactions, assumptions, initial);
      const found = resultOf(analysis, models, registerDecider(analysis, initial), {
        ...limits,
        budget,
      });
      return withoutRealTime(found, history, models);
    },
  });
}

/**
 * The complete check starts with an anomaly search under the model's own guarantees. If that finds nothing, a search under
 * weaker assumptions finds nothing either, so a valid history needs only one search. Null: the shortcut does not apply.
 */
function cleanAnalysis(
  history: TransactionHistory,
  models: readonly TransactionModel[],
  given: RegisterAssumptions,
  initial: Json,
): RegisterAnalysis | null {
  const strong = STRONG_MODELS.find(({ model }) => models.includes(model));
  if (strong === undefined) return null;
  const { linearizableKeys, sequentialKeys } = assumptionsOf(strong);
  const hasProcessOrder = sequentialKeys || (linearizableKeys && history.source.facts.hasRealTime);
  if ((given.linearizableKeys && !linearizableKeys) || (given.sequentialKeys && !hasProcessOrder))
    return null;
  const analysis = strongAnalysis(history, strong, initial);
  return analysis.plain.length + analysis.cycles.length === 0 && analysis.doubt === null
    ? analysis
    : null;
}
