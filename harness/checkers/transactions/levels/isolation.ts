import type { TransactionModel } from "../../../core/consistency.ts";
import { UsageError } from "../../../core/errors.ts";
import type { Json } from "../../../core/json.ts";
import { proofDetails } from "../../../core/transaction-proof.ts";
import type { CheckerResult } from "../../../core/verdict.ts";
import type { Checker } from "../../checker.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { TRANSACTION_ANOMALIES } from "../anomalies/meanings.ts";
import { independently } from "../independently.ts";
import { OK } from "../input/transaction-history.ts";
import { transactionHistoryOf } from "../input/transaction-history-of.ts";
import { withoutRealTime } from "../without-real-time.ts";
import { judgeAsked } from "./asked-models.ts";
import { ISOLATION_MODELS } from "./isolation-level.ts";
import { type IsolationJudgement, judgeIsolation, levelDetails } from "./levels.ts";

export const ISOLATION: NamedChecker = {
  name: "isolation",
  summary:
    "transactions on registers: none, read-committed, read-atomic or causal, the strongest; decides serializable and snapshot-isolation too",
  uses: ["consistencyModels", "initial"],
  create: ({ consistencyModels, initial }) => isolation({ consistencyModels, initial }),
};

export interface IsolationOptions {
  /** What registers hold in the beginning, besides null. */
  readonly initial: Json;
  /** What must hold. Left out: causal, the strongest level. */
  readonly consistencyModels?: readonly TransactionModel[] | null;
  /**
   * Whether read committed, read atomic and causal consistency include the order in which a process did its transactions, as
   * their authors define them. Without it they are implied by every stronger model. Default: true.
   */
  readonly hasSessions?: boolean;
}

/**
 * How far the transactions of a history on registers were isolated: the strongest of none, read-committed, read-atomic and
 * causal, and what breaks the next one. Its details are the `strongest` level, the levels that hold
 * (`holds`) and those that do not (`violated`); levels that are in neither could not be decided.
 *
 * Without models it is valid when causal holds. Otherwise when each of the models does, which stand in the details too
 * (`models`): they are decided one by one, also serializability and snapshot isolation, by themselves, with sessions or in
 * real time. So valid means proven, not only that nothing was found.
 *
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
        hint: `It decides ${ISOLATION_MODELS.join(", ")}; the checkers list-append and rw-register look for anomalies against all models.`,
      });
  return independently({
    name: "isolation",
    anomalies: TRANSACTION_ANOMALIES,
    async check(history, { timeoutMs }) {
      const transactions = transactionHistoryOf(history, "rw-register");
      if (!transactions.outcomes.includes(OK))
        return {
          valid: "unknown",
          reason: "No transaction is known to have committed: that proves nothing.",
        };
      const levels = judgeIsolation(transactions, initial, { hasSessions });
      const { setAside } = transactions;
      const others = setAside.length > 0 ? { setAside } : {};
      if (!consistencyModels) return { ...resultOf(levels), ...others };
      const asked = judgeAsked(transactions, levels, { consistencyModels, initial, timeoutMs });
      return { ...withoutRealTime(asked, history, consistencyModels), ...others };
    },
  });
}

function resultOf(judgement: IsolationJudgement): CheckerResult {
  const { anomalies, doubt, proofs, tooLong } = judgement;
  const details = levelDetails(judgement);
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
