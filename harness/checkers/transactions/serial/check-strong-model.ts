import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { plural } from "../../../core/values/plural.ts";
import type { RegisterAnalysis } from "../analyze-registers.ts";
import type { AnomalyName } from "../anomalies/anomaly.ts";
import { registerDependencies } from "../complete/dependencies.ts";
import type { WorkBudget } from "../complete/work-budget.ts";
import type { TransactionHistory } from "../input/transaction-history.ts";
import { modelsBrokenBy } from "../models.ts";
import { decideOrder } from "../order/decide.ts";
import { type Proven, proveCycle, provePlain } from "../proof/prove.ts";
import { strongAnalysis } from "./strong-analysis.ts";
import type { StrongModel } from "./strong-models.ts";

export type StrongVerdict =
  | { readonly holds: true }
  | { readonly holds: false; readonly proofs: readonly Proven[] }
  | { readonly holds: "unknown"; readonly reason: string };

/** Maximum number of counterexamples reported per model. */
const MOST_PROOFS = 3;
/** The models that a search has proven for a history: runs check the same history with `rw-register` and `isolation`. */
const PROVEN = new WeakMap<TransactionHistory, Set<string>>();

/**
 * Checks a register history for serializability or snapshot isolation, or their session and real-time variants.
 *
 * It first searches for anomalies under the model's own guarantees, because their names say the most. It then searches for an
 * order of each key's writers. Serializability allows no cycle (Papadimitriou 1979). Snapshot isolation allows only cycles with two
 * consecutive rw edges (Cerone and Gotsman, JACM 2018).
 * @param options the initial value of every key, in addition to null, and the limit on the search.
 */
export function checkStrongModel(
  history: TransactionHistory,
  strong: StrongModel,
  { budget, initial }: { readonly initial: Json; readonly budget: WorkBudget },
): StrongVerdict {
  const analysis = strongAnalysis(history, strong, initial);
  const proofs = proofsAgainst(analysis, strong);
  if (proofs.length > 0) return { holds: false, proofs };
  const proven = PROVEN.get(history) ?? new Set<string>();
  const name = canonicalJson([strong.model, initial]);
  const { reads } = analysis;
  const decision =
    proven.has(name) || decideOrder(registerDependencies(history, reads), strong.model, budget);
  if (typeof decision === "object") return { holds: false, proofs: [decision] };
  if (decision === "unknown")
    return { holds: "unknown", reason: budget.obstacle ?? "the search reached its limit" };
  PROVEN.set(history, proven.add(name));
  if (reads.ambiguous.length === 0) return { holds: true };
  return {
    holds: "unknown",
    reason: `${plural(reads.ambiguous.length, "read")} returned a value that several transactions wrote, so their writers are unknown`,
  };
}

function proofsAgainst({ cycles, plain, reasons }: RegisterAnalysis, { model }: StrongModel) {
  const breaks = ({ name }: { readonly name: AnomalyName }) => modelsBrokenBy([name]).has(model);
  return [
    ...plain
      .filter(breaks)
      .slice(0, MOST_PROOFS)
      .map((each) => provePlain(reasons.history, each)),
    ...cycles
      .filter(breaks)
      .slice(0, MOST_PROOFS)
      .map((each) => proveCycle(reasons, each)),
  ].slice(0, MOST_PROOFS);
}
