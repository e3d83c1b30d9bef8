import type { Checker } from "../../core/verdicts/checker.ts";
import type { TransactionModel } from "../../core/verdicts/consistency.ts";
import { renderText } from "../../core/verdicts/render.ts";
import { opRefs, text } from "../../core/verdicts/text.ts";
import type { NamedChecker } from "../named-checker.ts";
import { resultOf } from "./analysis-result.ts";
import { analyzeListAppend } from "./analyze-list-append.ts";
import { TRANSACTION_ANOMALIES } from "./anomalies/meanings.ts";
import { listDecider } from "./complete/deciders.ts";
import { WorkBudget } from "./complete/work-budget.ts";
import { independently } from "./independently.ts";
import { showJson } from "./input/show.ts";
import { OK, type TransactionHistory } from "./input/transaction-history.ts";
import { transactionHistoryOf } from "./input/transaction-history-of.ts";
import { defaultTransactionModels, withoutRealTime } from "./without-real-time.ts";

export const LIST_APPEND: NamedChecker = {
  name: "list-append",
  summary:
    "list-append transactions: finds anomalies, with counterexamples, and the isolation levels that they rule out",
  uses: ["consistencyModels"],
  create: ({ consistencyModels }) => listAppend({ consistencyModels }),
};

export interface ListAppendOptions {
  /**
   * The models that must hold. Default: strict-serializable, or strong-session-serializable without real-time order.
   */
  readonly consistencyModels?: readonly TransactionModel[] | null;
}

/**
 * Checks transactions that append to lists and read them. It searches for Elle's anomalies, and then runs a complete check of
 * the requested models. The details count the anomalies and say which models hold (docs/transactions.md).
 * The result is unknown if nothing committed, if a model is undecided, or if a value was appended twice.
 *
 * The checker throws a UsageError for transactions on anything but lists.
 */
export function listAppend({ consistencyModels }: ListAppendOptions = {}): Checker {
  return independently({
    name: "list-append",
    anomalies: TRANSACTION_ANOMALIES,
    async check(history, limits) {
      const budget = WorkBudget.of(limits);
      const transactions = transactionHistoryOf(history, "list-append");
      const reason = whyUncheckable(transactions);
      if (reason !== null) return { valid: "unknown", reason: reason };
      const models = consistencyModels ?? defaultTransactionModels(history);
      const analysis = analyzeListAppend(transactions);
      return withoutRealTime(
        resultOf(analysis, models, listDecider(analysis), { ...limits, budget }),
        history,
        models,
      );
    },
  });
}

function whyUncheckable(history: TransactionHistory): string | null {
  const { duplicateWrites, invokedAt, keys, opKeys, opTransactions, opVersions, outcomes } =
    history;
  if (!outcomes.includes(OK))
    return "No transaction is known to have committed, so there is nothing to check.";
  const [twice] = duplicateWrites;
  if (twice === undefined) return null;
  const places = opRefs(twice.map((op) => invokedAt[opTransactions[op] as number] as number));
  const value = showJson(history.versionValues[opVersions[twice[0]] as number] ?? null);
  const key = showJson(keys[opKeys[twice[0]] as number] ?? null);
  return renderText(
    text`${value} was appended to ${key} twice (${places}), so a read does not show which append it saw. Append each value to a key only once.`,
    history.source,
  );
}
