import { unlessUnread } from "../../harness/checkers/no-read-succeeded.ts";
import type { AnomalyName } from "../../harness/checkers/transactions/anomalies/anomaly.ts";
import { TRANSACTION_ANOMALIES } from "../../harness/checkers/transactions/anomalies/meanings.ts";
import {
  forbiddenFirst,
  modelsBrokenBy,
  modelsImpliedBy,
  verdictOn,
} from "../../harness/checkers/transactions/models.ts";
import { type History, outcomeOf } from "../../harness/core/history/history.ts";
import type { Checker } from "../../harness/core/verdicts/checker.ts";
import {
  type ClaimedModel,
  TRANSACTION_MODELS,
  type TransactionModel,
  transactionModelsIn,
} from "../../harness/core/verdicts/consistency.ts";
import type { DraftFinding } from "../../harness/core/verdicts/render.ts";
import { renderFinding } from "../../harness/core/verdicts/render.ts";
import { type Transaction, transactionsOf } from "./transactions-of.ts";

/** An anomaly, with the name that the transaction checkers use for it. */
export interface FoundAnomaly extends DraftFinding {
  readonly anomaly: AnomalyName;
  /** A model that this instance violates although the name of the anomaly does not rule it out. */
  readonly violates?: TransactionModel;
}

/** The maximum number of findings shown. All are counted. */
const MAX_SHOWN = 8;

/**
 * The checker for workloads that look for a few specific anomalies. The history is invalid if a claimed model (default:
 * strict-serializable) forbids one of them, and those findings come first. The result is unknown if no transaction
 * committed. `details` has the same shape as in list-append.
 */
export function anomalyChecker(
  name: string,
  claimed: readonly ClaimedModel[] | null,
  find: (transactions: readonly Transaction[]) => readonly FoundAnomaly[],
): Checker {
  const models = transactionModelsIn(claimed) ?? ["strict-serializable"];
  return {
    name,
    anomalies: TRANSACTION_ANOMALIES,
    async check(history: History) {
      if (!history.operations.some((operation) => outcomeOf(operation) === "ok"))
        return { valid: "unknown", reason: "No transaction is known to have committed." };
      const findings = forbiddenFirst(
        find(transactionsOf(history)),
        models,
        ({ anomaly }) => anomaly,
      );
      const extra = new Set(findings.flatMap(({ violates }) => violates ?? []));
      const broken = new Set([
        ...modelsBrokenBy(findings.map(({ anomaly }) => anomaly)),
        ...TRANSACTION_MODELS.filter((model) =>
          [model, ...modelsImpliedBy(model)].some((each) => extra.has(each)),
        ),
      ]);
      const { alsoNot, not, strongest } = verdictOn(broken);
      const violated = models.filter((model) => broken.has(model));
      const anomalies: Record<string, number> = {};
      for (const { anomaly } of findings) anomalies[anomaly] = (anomalies[anomaly] ?? 0) + 1;
      const found = Object.keys(anomalies).join(", ");
      return unlessUnread(history, {
        valid: violated.length === 0,
        ...(violated.length > 0 && {
          reason: `${violated.join(", ")} cannot hold. Found: ${found}.`,
        }),
        ...(findings.length > 0 && {
          findings: findings.slice(0, MAX_SHOWN).map(({ violates, ...draft }) => {
            const isForbidden = violated.some((it) => modelsBrokenBy([draft.anomaly]).has(it));
            const isAllowed = violated.length > 0 && !violates && !isForbidden;
            return { ...renderFinding(draft, history), ...(isAllowed && { isAllowed }) };
          }),
        }),
        details: {
          anomalies,
          not,
          alsoNot,
          strongest,
          models: Object.fromEntries([...broken].map((model) => [model, false])),
        },
      });
    },
  };
}
