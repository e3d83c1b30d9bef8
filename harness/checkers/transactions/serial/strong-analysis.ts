import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { analyzeRegisters, type RegisterAnalysis } from "../analyze-registers.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import type { RegisterAssumptions } from "../versions/register-order.ts";
import { SESSIONS, type StrongModel } from "./strong-models.ts";

const ANALYSES = new WeakMap<TransactionHistory, Map<string, RegisterAnalysis>>();

/** What a model guarantees about the order of each key's versions. */
export function assumptionsOf({ time }: StrongModel): Required<RegisterAssumptions> {
  return { wfrKeys: true, sequentialKeys: time === SESSIONS, linearizableKeys: time > SESSIONS };
}

/** The anomaly search under a model's own guarantees. It runs once per history, however many models and checkers need it. */
export function strongAnalysis(
  history: TransactionHistory,
  strong: StrongModel,
  initial: Json,
): RegisterAnalysis {
  const analyses = ANALYSES.get(history) ?? new Map<string, RegisterAnalysis>();
  ANALYSES.set(history, analyses);
  const name = canonicalJson([strong.time, initial]);
  const analysis = analyses.get(name) ?? analyzeRegisters(history, assumptionsOf(strong), initial);
  analyses.set(name, analysis);
  return analysis;
}
