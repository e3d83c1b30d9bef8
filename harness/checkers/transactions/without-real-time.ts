import type { History } from "../../core/history/history.ts";
import type { TransactionModel } from "../../core/verdicts/consistency.ts";
import type { CheckerResult } from "../../core/verdicts/verdict.ts";
import { whyRealTimeIsUnknown } from "../real-time.ts";
import { LATTICE } from "./lattice.ts";

/** The default model: the strongest that the history has enough information to check. */
export function defaultTransactionModels({ facts }: History): readonly TransactionModel[] {
  return [facts.hasRealTime ? "strict-serializable" : "strong-session-serializable"];
}

/** Whether a model constrains the real-time order of transactions. */
export function needsRealTime(model: TransactionModel): boolean {
  return LATTICE[model].forbids.some((anomaly) => anomaly.endsWith("-realtime"));
}

/** Turns a valid result into unknown if a model needs real-time order and the history does not record it. */
export function withoutRealTime(
  result: CheckerResult,
  history: History,
  models: readonly TransactionModel[],
): CheckerResult {
  const doubt = whyRealTimeIsUnknown(history);
  if (doubt === null || result.valid !== true) return result;
  const model = models.find(needsRealTime);
  if (model === undefined) return result;
  return { ...result, valid: "unknown", reason: `${model} depends on real-time order. ${doubt}` };
}
