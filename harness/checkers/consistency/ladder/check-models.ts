import { HeapShortage } from "../../../core/heap.ts";
import type { History } from "../../../core/history/history.ts";
import type { Json } from "../../../core/values/json.ts";
import type { CheckBudget } from "../../../core/verdicts/checker.ts";
import { CONSISTENCY_MODELS, type ConsistencyModel } from "../../../core/verdicts/consistency.ts";
import { type Deadline, interruptAfter, TIMED_OUT } from "../../limits.ts";
import { checkLinearizable } from "../../linearizability/linearizable.ts";
import { causalModels } from "../causal/causal.ts";
import { convergence } from "../convergence/convergence.ts";
import type { SettledOptions } from "../convergence/settled-reads.ts";
import { noLostWrites } from "../no-lost-writes.ts";
import { pram } from "../pram/pram.ts";
import { type ModelResult, undecided } from "../register-history/model-result.ts";
import { checkOpenReads } from "../register-history/open-reads.ts";
import type { RegisterHistory } from "../register-history/register-history.ts";
import { checkVagueReads } from "../register-history/vague-reads.ts";
import { regular, safe } from "../regular/regular.ts";
import { sequential } from "../sequential/sequential.ts";
import { monotonicReads } from "../sessions/monotonic-reads.ts";
import { monotonicWrites } from "../sessions/monotonic-writes.ts";
import { readYourWrites } from "../sessions/read-your-writes.ts";
import { writesFollowReads } from "../sessions/writes-follow-reads.ts";
import { concluded, type Results } from "./conclude.ts";
import { weakerThan } from "./lattice.ts";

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

export interface CheckAllOptions {
  /** Whether to skip the models whose result follows from earlier results. */
  readonly skipsKnown: boolean;
  /** See `LadderOptions`. */
  readonly byKey?: boolean;
  /** Default: none. */
  readonly limit?: {
    readonly source: History;
    readonly deadline: Deadline;
    readonly claimed: readonly ConsistencyModel[];
  };
}

/** Runs each model's checker. A model is unknown if the time or the heap runs out. */
export function checkAllModels(
  history: RegisterHistory,
  settled: SettledOptions,
  begin: Results,
  { byKey = false, limit, skipsKnown }: CheckAllOptions,
): Results {
  const own = new Map(begin);
  for (const [at, { check, models }] of CHECKS.entries()) {
    const known = skipsKnown ? concluded(own) : null;
    if (known !== null && models.every((model) => isKnown(known, model))) continue;
    const wanted = models.filter((model) => !byKey || limit?.claimed.includes(model));
    const resultsOf = new WeakMap<RegisterHistory, readonly ModelResult[]>();
    const checkerOf = (model: ConsistencyModel) => (part: RegisterHistory) => {
      if (!resultsOf.has(part)) resultsOf.set(part, check(part, settled));
      return resultsOf.get(part)?.find((it) => it.model === model) as ModelResult;
    };
    const work = () => wanted.map((it) => checkOpenReads(history, it, checkerOf(it), byKey));
    // A model that is not claimed leaves time for the later ones.
    const isClaimed = models.some((model) => limit?.claimed.includes(model));
    const shares = isClaimed ? 1 : Math.min(3, CHECKS.length - at);
    const results = limit ? limited(limit.source, limit.deadline.leftMs / shares, work) : work();
    if (typeof results !== "string") for (const result of results) own.set(result.model, result);
    else for (const model of models) own.set(model, undecided(model, results));
  }
  return own;
}

/**
 * Checks the models that hold against the vague reads too, strongest first.
 * @returns the new results, and the models for which that check gave up. They still count as satisfied.
 */
export function withVagueReadsChecked(
  results: Results,
  models: readonly ConsistencyModel[],
  { byKey, deadline, initial, settled, source }: VagueReadOptions,
): { readonly results: Results; readonly unconfirmed: readonly ConsistencyModel[] } {
  const own = new Map(results);
  const confirmed = new Set<ConsistencyModel>();
  const unconfirmed: ConsistencyModel[] = [];
  for (const model of CONSISTENCY_MODELS) {
    const { check } = CHECKS.find((it) => it.models.includes(model)) ?? {};
    if (!check || !models.includes(model) || own.get(model)?.holds !== true) continue;
    if (confirmed.has(model)) continue;
    const checker = (part: RegisterHistory) =>
      check(part, settled).find((it) => it.model === model) as ModelResult;
    const found = limited(source, deadline.leftMs / 2, () =>
      checkVagueReads(source, initial, model, checker, byKey),
    );
    if (typeof found === "string" || found.holds === "unknown") unconfirmed.push(model);
    else if (found.holds) for (const weaker of weakerThan(model)) confirmed.add(weaker);
    else {
      for (const [other, { holds }] of own)
        if (holds === true && weakerThan(other).has(model)) own.delete(other);
      own.set(model, found);
    }
  }
  const known = concluded(own);
  return { results: known, unconfirmed: unconfirmed.filter((it) => known.get(it)?.holds === true) };
}

interface VagueReadOptions {
  readonly source: History;
  readonly initial: Json;
  readonly settled: SettledOptions;
  readonly deadline: Deadline;
  readonly byKey: boolean;
}

/** The result of some work, or the reason why it did not finish. */
export function limited<T>(source: History, timeoutMs: number, work: () => T): T | string {
  try {
    return interruptAfter(timeoutMs, source, work) ?? `Undecided: ${TIMED_OUT}.`;
  } catch (thrown) {
    if (thrown instanceof HeapShortage) return `${thrown.message}. ${thrown.hint}`;
    throw thrown;
  }
}

function isKnown(known: Results, model: ConsistencyModel): boolean {
  return (known.get(model)?.holds ?? "unknown") !== "unknown";
}

/** Runs the linearizability checker and converts its result to a {@link ModelResult}. */
export function checkLinearizableModel(
  history: History,
  initial: Json,
  budget: CheckBudget,
): ModelResult {
  const options = { model: "cas-register", initial } as const;
  const { findings = [], reason, valid } = checkLinearizable(history, options, budget);
  return {
    model: "linearizable",
    holds: valid,
    anomalies: findings,
    ...(reason !== undefined && { reason }),
  };
}

export function allUnknown(reason: string): Results {
  return new Map(CONSISTENCY_MODELS.map((model) => [model, undecided(model, reason)]));
}
