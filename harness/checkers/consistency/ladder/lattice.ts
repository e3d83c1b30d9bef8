import type { ConsistencyModel } from "../../../core/verdicts/consistency.ts";

/** Every history that satisfies `stronger` also satisfies `weaker`. */
export interface Implication {
  readonly stronger: ConsistencyModel;
  readonly weaker: ConsistencyModel;
  /**
   * Whether a satisfied `stronger` confirms `weaker`. False for models about the final state, which only final reads
   * can confirm.
   */
  readonly isEvidence: boolean;
}

const evidence = (stronger: ConsistencyModel, ...weaker: readonly ConsistencyModel[]) =>
  weaker.map((each): Implication => ({ stronger, weaker: each, isEvidence: true }));

const refutation = (stronger: ConsistencyModel, ...weaker: readonly ConsistencyModel[]) =>
  weaker.map((each): Implication => ({ stronger, weaker: each, isEvidence: false }));

/**
 * The direct implications between the models of docs/consistency-models.md. Every implication that does not follow from
 * these has a counterexample. For example, causal consistency does not imply monotonic reads, and causal convergence
 * does not imply PRAM.
 */
export const IMPLICATIONS: readonly Implication[] = [
  ...evidence("linearizable", "sequential", "regular"),
  ...refutation("linearizable", "convergence"),
  ...refutation("regular", "no-lost-writes"),
  ...evidence("sequential", "causal-memory", "causal-convergence"),
  ...evidence("causal-memory", "causal", "pram"),
  ...evidence("causal-convergence", "causal", "monotonic-reads"),
  ...evidence("causal", "writes-follow-reads", "monotonic-writes", "read-your-writes"),
  ...evidence("pram", "monotonic-writes", "monotonic-reads", "read-your-writes"),
  ...evidence("regular", "safe"),
];

const WEAKER = new Map<ConsistencyModel, ReadonlySet<ConsistencyModel>>();

/** All models that `model` implies, excluding itself. */
export function weakerThan(model: ConsistencyModel): ReadonlySet<ConsistencyModel> {
  const known = WEAKER.get(model);
  if (known !== undefined) return known;
  const weaker = new Set<ConsistencyModel>();
  WEAKER.set(model, weaker);
  const pending = [model];
  for (const each of pending)
    for (const implication of IMPLICATIONS) {
      if (implication.stronger !== each || weaker.has(implication.weaker)) continue;
      weaker.add(implication.weaker);
      pending.push(implication.weaker);
    }
  return weaker;
}
