import type { Json } from "../../../core/values/json.ts";
import type { TransactionModel } from "../../../core/verdicts/consistency.ts";
import { proofDetails, type TransactionProof } from "../../../core/verdicts/transaction-proof.ts";
import {
  type CheckerResult,
  type Finding,
  type Validity,
  worst,
} from "../../../core/verdicts/verdict.ts";
import type { WorkBudget } from "../complete/work-budget.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import { checkStrongModel } from "../serial/check-strong-model.ts";
import { STRONG_MODELS } from "../serial/strong-models.ts";
import { type IsolationLevel, LEVEL_OF } from "./isolation-level.ts";
import { type IsolationLevelsResult, levelDetails } from "./levels.ts";

interface ModelResult {
  readonly holds: Validity;
  /** Why the result is unknown, or null if it is known. */
  readonly doubt: string | null;
  readonly findings: readonly Finding[];
  readonly proofs: readonly TransactionProof[];
}

interface RequestedModels {
  readonly consistencyModels: readonly TransactionModel[];
  readonly initial: Json;
  /** For all models together. */
  readonly budget: WorkBudget;
}

/**
 * Checks each requested model separately.
 * @param levels the results for read committed, read atomic and causal consistency.
 */
export function checkRequestedModels(
  history: TransactionHistory,
  levels: IsolationLevelsResult,
  { budget, consistencyModels, initial }: RequestedModels,
): CheckerResult {
  const results = consistencyModels.map((model, at) => {
    const level = LEVEL_OF.get(model);
    if (level !== undefined) return ofLevel(levels, level);
    const share = budget.share(consistencyModels.length - at);
    return strongModelResult(history, model, { initial, budget: share });
  });
  const models = Object.fromEntries(
    consistencyModels.map((model, at) => [model, results[at]?.holds ?? "unknown"]),
  );
  const findings = results.flatMap((each) => each.findings);
  return {
    valid: worst(results.map(({ holds }) => holds)),
    reason: consistencyModels
      .map((model, at) => sentenceOf(model, results[at] as ModelResult))
      .join("; "),
    ...(findings.length > 0 && { findings }),
    details: {
      ...levelDetails(levels),
      models,
      ...proofDetails(results.flatMap(({ proofs }) => proofs)),
    },
  };
}

const proven: ModelResult = { holds: true, doubt: null, findings: [], proofs: [] };

function ofLevel(levels: IsolationLevelsResult, level: IsolationLevel): ModelResult {
  const { anomalies, doubt, proofs, tooLong, unbroken } = levels;
  const isUnbroken = unbroken.includes(level);
  if (isUnbroken && doubt === null) return proven;
  const isBroken = anomalies.length > 0 && !isUnbroken;
  return isBroken
    ? { holds: false, doubt: null, findings: anomalies, proofs }
    : { holds: "unknown", doubt: doubt ?? tooLong, findings: [], proofs: [] };
}

function strongModelResult(
  history: TransactionHistory,
  model: TransactionModel,
  options: Parameters<typeof checkStrongModel>[2],
): ModelResult {
  const strong = STRONG_MODELS.find((each) => each.model === model);
  if (strong === undefined)
    return { ...proven, holds: "unknown", doubt: "this checker has no algorithm for it" };
  const verdict = checkStrongModel(history, strong, options);
  if (verdict.holds === true) return proven;
  if (verdict.holds === "unknown") return { ...proven, holds: "unknown", doubt: verdict.reason };
  return {
    holds: false,
    doubt: null,
    findings: verdict.proofs.map(({ finding }) => finding),
    proofs: verdict.proofs.map(({ proof }) => proof),
  };
}

function sentenceOf(model: TransactionModel, { doubt, findings, holds }: ModelResult): string {
  if (holds === true) return `${model} holds`;
  if (holds === "unknown") return `${model} is not decided: ${doubt}`;
  const names = [...new Set(findings.map(({ anomaly }) => anomaly))];
  return `${model} does not hold (${names.join(", ")})`;
}
