import type { History } from "../../../core/history/history.ts";
import type { Json } from "../../../core/values/json.ts";
import { CONSISTENCY_MODELS, type ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import type { CheckBudget } from "../../checker.ts";
import { linearizable } from "../../linearizability/linearizable.ts";
import { causalModels } from "../causal/causal.ts";
import { convergence } from "../convergence/convergence.ts";
import type { SettledOptions } from "../convergence/settled-reads.ts";
import { noLostWrites } from "../no-lost-writes.ts";
import { pram } from "../pram/pram.ts";
import type { ModelResult } from "../register-history/model-result.ts";
import type { RegisterHistory } from "../register-history/register-history.ts";
import { regular, safe } from "../regular/regular.ts";
import { sequential } from "../sequential/sequential.ts";
import { monotonicReads } from "../sessions/monotonic-reads.ts";
import { monotonicWrites } from "../sessions/monotonic-writes.ts";
import { readYourWrites } from "../sessions/read-your-writes.ts";
import { writesFollowReads } from "../sessions/writes-follow-reads.ts";
import { concluded, type Results } from "./conclude.ts";

/** Some checkers decide several models. Expensive ones come last, so that earlier results may let them be skipped. */
const CHECKS: readonly {
  readonly models: readonly ConsistencyModel[];
  check(history: RegisterHistory, settled: SettledOptions): readonly ModelResult[];
}[] = [
  { models: ["convergence"], check: (history, settled) => [convergence(history, settled)] },
  { models: ["no-lost-writes"], check: (history, settled) => [noLostWrites(history, settled)] },
  { models: ["regular"], check: (history) => [regular(history)] },
  { models: ["safe"], check: (history) => [safe(history)] },
  { models: ["read-your-writes"], check: (history) => [readYourWrites(history)] },
  { models: ["monotonic-reads"], check: (history) => [monotonicReads(history)] },
  { models: ["monotonic-writes"], check: (history) => [monotonicWrites(history)] },
  { models: ["writes-follow-reads"], check: (history) => [writesFollowReads(history)] },
  { models: ["causal", "causal-convergence", "causal-memory"], check: causalModels },
  { models: ["pram"], check: (history) => [pram(history)] },
  { models: ["sequential"], check: (history) => [sequential(history)] },
];

/** Runs each model's checker. With `skipsKnown`, skips the models whose result follows from earlier results. */
export function checkAllModels(
  history: RegisterHistory,
  settled: SettledOptions,
  begin: Results,
  options: { readonly skipsKnown: boolean },
): Results {
  const own = new Map(begin);
  for (const { check, models } of CHECKS) {
    const known = options.skipsKnown ? concluded(own) : null;
    if (known !== null && models.every((model) => isKnown(known, model))) continue;
    for (const result of check(history, settled)) own.set(result.model, result);
  }
  return own;
}

function isKnown(known: Results, model: ConsistencyModel): boolean {
  return (known.get(model)?.holds ?? "unknown") !== "unknown";
}

/** Runs the linearizability checker and converts its result to a {@link ModelResult}. */
export async function checkLinearizableModel(
  history: History,
  initial: Json,
  budget: CheckBudget,
): Promise<ModelResult> {
  const checker = linearizable({ model: "cas-register", initial });
  const { findings = [], reason, valid } = await checker.check(history, budget);
  return {
    model: "linearizable",
    holds: valid,
    anomalies: findings,
    ...(reason !== undefined && { reason }),
  };
}

export function allUnknown(reason: string): Results {
  return new Map(
    CONSISTENCY_MODELS.map((model) => [
      model,
      { model, holds: "unknown" as const, reason, anomalies: [] },
    ]),
  );
}
