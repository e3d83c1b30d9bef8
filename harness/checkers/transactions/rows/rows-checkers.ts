import type { Checker } from "../../../core/verdicts/checker.ts";
import {
  type ClaimedModel,
  type TransactionModel,
  transactionModelsIn,
} from "../../../core/verdicts/consistency.ts";
import { isClaimed } from "../../by-claim.ts";
import { TRANSACTION_ANOMALIES } from "../anomalies/meanings.ts";
import { WorkBudget } from "../complete/work-budget.ts";
import { independently } from "../independently.ts";
import { needsRealTime } from "../without-real-time.ts";
import { checkPredicates } from "./check-predicates.ts";
import { rowByRow } from "./row-by-row.ts";
import { RowHistory } from "./row-history.ts";

/** Under these models, a read sees every write that was acknowledged before it started. */
const WITHOUT_STALE_READS: readonly ClaimedModel[] = [
  "linearizable",
  "strict-serializable",
  "strong-snapshot-isolation",
];

/**
 * The checkers of the `rows` workload: `rows` checks each row on its own, and `predicates` checks the claimed transaction models.
 * @param claims null means strict-serializable.
 */
export function rowsCheckers(claims: readonly ClaimedModel[] | null): readonly Checker[] {
  const claimed = claims ?? ["strict-serializable"];
  const models = transactionModelsIn(claimed) ?? [];
  const isFresh = WITHOUT_STALE_READS.some((model) => claimed.includes(model));
  const isCommitted = models.length === 0 || isClaimed("read-committed", claimed);
  const rows = rowByRow({
    // A claim about single operations does not cover the snapshots of transactions.
    hasFreshReads: isFresh && isCommitted && (models.length === 0 || models.some(needsRealTime)),
    hasFreshComparisons: isFresh,
    isDurable: isFresh || claimed.includes("no-lost-writes"),
    hasDirtyReads: !isCommitted,
  });
  return models.length === 0 ? [rows] : [rows, predicates(models, isCommitted, !isFresh)];
}

function predicates(
  models: readonly TransactionModel[],
  wfrKeys: boolean,
  mayMissPreload: boolean,
): Checker {
  return independently({
    name: "predicates",
    anomalies: TRANSACTION_ANOMALIES,
    async check(history, limits) {
      const check = {
        ...limits,
        budget: WorkBudget.of(limits),
        models,
        mayMissPreload,
        assumptions: { wfrKeys },
      };
      return checkPredicates(new RowHistory(history, ["compare", "drop"]), check);
    },
  });
}
