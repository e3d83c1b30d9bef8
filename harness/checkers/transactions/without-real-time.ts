import type { TransactionModel } from "../../core/consistency.ts";
import type { History } from "../../core/history.ts";
import type { CheckerResult } from "../../core/verdict.ts";
import { whyRealTimeIsUnknown } from "../real-time.ts";
import { LATTICE } from "./lattice.ts";

/** What must hold when nobody says: the strongest model that the record can tell anything about. */
export function strongestJudged({ facts }: History): readonly TransactionModel[] {
  return [facts.hasRealTime ? "strict-serializable" : "strong-session-serializable"];
}

/** Whether a model constrains the real-time order of transactions. */
export function needsRealTime(model: TransactionModel): boolean {
  return LATTICE[model].forbids.some((anomaly) => anomaly.endsWith("-realtime"));
}

/** The same result, but unknown instead of valid where a model looks at real time, and the record does not know it. */
export function withoutRealTime(
  result: CheckerResult,
  history: History,
  models: readonly TransactionModel[],
): CheckerResult {
  const doubt = whyRealTimeIsUnknown(history);
  if (doubt === null || result.valid !== true) return result;
  const model = models.find(needsRealTime);
  if (model === undefined) return result;
  return { ...result, valid: "unknown", reason: `${model} looks at real time. ${doubt}` };
}
