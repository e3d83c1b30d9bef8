import type { Plan } from "../../core/plans/plan.ts";
import { ddmin } from "../shrink/ddmin.ts";
import { faultsIn, nearest, withFaults, withoutIdleTime } from "./live-plans.ts";
import {
  type Candidate,
  type Failure,
  hasFallen,
  rateOf,
  type TrialOptions,
  Trials,
} from "./trials.ts";

export interface LiveShrinkOptions<F extends Failure> extends TrialOptions<F> {
  /** Ways to replay the failed run. The first that fails is shrunk. */
  readonly originals: readonly [Plan, ...Plan[]];
  /** Whether `keyCount` affects the workload. */
  readonly usesKeys: boolean;
  /** Called for the original once its failure rate is known, and then for each smaller plan that is accepted. */
  readonly onSmallest?: (candidate: Candidate<F>) => void;
}

export interface LiveShrunk<F extends Failure> {
  readonly original: Candidate<F>;
  /** Null if no replay failed. */
  readonly smallest: Candidate<F> | null;
  readonly runs: number;
  /** Whether every step was tried. */
  readonly isComplete: boolean;
}

/** The original is replayed until it has failed twice, at most this often. It is the slowest plan to run. */
const ORIGINAL_RUNS = 6;
const ORIGINAL_SHARE = 0.3;
/** The failure rate of the result is measured in this many runs, for which at most this part of the budget is kept. */
const FINAL_RUNS = 10;
const FINAL_SHARE = 0.3;
/** Long enough for an election, or for clients to write something that can be lost. */
const QUIET_MS = 2_000;
const GUESSED_COUNTS = [1, 2, 3, 5, 8];

/**
 * Shrinks a plan whose runs fail only sometimes and take seconds each. With so few runs, the steps that can save the
 * most time come first. Never rejects unless `run` does.
 */
export async function shrinkLive<F extends Failure>(
  options: LiveShrinkOptions<F>,
): Promise<LiveShrunk<F>> {
  const budgetMs = options.leftMs();
  const trials = new Trials(options);
  const original = await reproduce(trials, options.originals, budgetMs);
  if (original.failures === 0)
    return { original, smallest: null, runs: trials.runs, isComplete: false };
  const search = new Search(trials, original, budgetMs, options.onSmallest);
  await keepFaultsNearViolation(search);
  await removeFaults(search);
  await removeTime(search);
  if (options.usesKeys) await reduce(search, "keyCount", 1);
  // Each node keeps a client, because many violations show only between the clients of different nodes.
  await reduce(search, "concurrency", search.plan.nodes.length);
  const smallest = await search.measure();
  return { original, smallest, runs: trials.runs, isComplete: search.isComplete };
}

/** Takes the plans in turn until one fails, and then estimates how often that one does. */
async function reproduce<F extends Failure>(
  trials: Trials<F>,
  plans: LiveShrinkOptions<F>["originals"],
  budgetMs: number,
): Promise<Candidate<F>> {
  const candidates = [...new Set(plans.map((plan) => trials.of(plan)))];
  for (let turn = 0; turn < ORIGINAL_RUNS * candidates.length; turn++) {
    const candidate = candidates[turn % candidates.length] as Candidate<F>;
    if (!(await trials.run(candidate))) break;
    if (candidate.failures === 0) continue;
    while (candidate.failures < 2 && candidate.runs < ORIGINAL_RUNS)
      if (!(await trials.run(candidate, (1 - ORIGINAL_SHARE) * budgetMs))) break;
    return candidate;
  }
  return trials.of(plans[0]);
}

/** The plans that were accepted so far, each smaller than the one before. */
class Search<F extends Failure> {
  isComplete = true;
  readonly #trials: Trials<F>;
  readonly #accepted: [Candidate<F>, ...Candidate<F>[]];
  readonly #rate: number;
  readonly #budgetMs: number;
  readonly #onSmallest: LiveShrinkOptions<F>["onSmallest"];

  constructor(
    trials: Trials<F>,
    original: Candidate<F>,
    budgetMs: number,
    onSmallest: LiveShrinkOptions<F>["onSmallest"],
  ) {
    this.#trials = trials;
    this.#accepted = [original];
    // The recorded run failed too.
    this.#rate = rateOf({ failures: original.failures + 1, runs: original.runs + 1 });
    this.#budgetMs = budgetMs;
    this.#onSmallest = onSmallest;
    onSmallest?.(original);
  }

  get smallest(): Candidate<F> {
    return this.#accepted.at(-1) ?? this.#accepted[0];
  }

  get plan(): Plan {
    return this.smallest.plan;
  }

  /** Makes the plan the smallest if it still fails often enough. See `Trials.decide`. */
  async try(plan: Plan, isGuess = false): Promise<boolean> {
    const candidate = this.#trials.of(plan);
    if (candidate === this.smallest) return false;
    const { runs } = this.smallest;
    const neededMs = Math.max(0, FINAL_RUNS - runs) * this.#trials.costMs(this.smallest);
    // Until something has been removed, a smaller plan is worth more than an exact rate.
    const reserveMs =
      this.#accepted.length === 1 ? 0 : Math.min(neededMs, FINAL_SHARE * this.#budgetMs);
    const isAccepted = await this.#trials.decide(candidate, this.#rate, { isGuess, reserveMs });
    if (isAccepted === null) this.isComplete = false;
    if (!isAccepted) return false;
    this.#accepted.push(candidate);
    this.#onSmallest?.(candidate);
    return true;
  }

  /** Measures the failure rate of the smallest plan, and goes back to a larger one if it was accepted only by luck. */
  async measure(): Promise<Candidate<F>> {
    for (;;) {
      const { smallest } = this;
      while (smallest.runs < FINAL_RUNS) if (!(await this.#trials.run(smallest))) break;
      if (this.#accepted.length === 1 || !hasFallen(smallest, this.#rate)) return smallest;
      this.#accepted.pop();
      this.#onSmallest?.(this.smallest);
    }
  }
}

/** Guesses that the cause is just before the violation. These runs are short, and a right guess makes all others short. */
async function keepFaultsNearViolation<F extends Failure>(search: Search<F>): Promise<void> {
  const { failure, plan } = search.smallest;
  const faults = faultsIn(plan);
  const atMs = failure?.atMs ?? plan.timeLimitMs;
  const untilViolation = faults.filter(({ startAtMs }) => startAtMs <= atMs).length;
  for (const count of [...GUESSED_COUNTS.filter((it) => it < untilViolation), untilViolation]) {
    const kept = withFaults(plan, nearest(faults, atMs, Math.max(1, count)));
    if (await search.try(withoutIdleTime(kept, QUIET_MS), true)) return;
  }
}

async function removeFaults<F extends Failure>(search: Search<F>): Promise<void> {
  const { plan } = search;
  await ddmin(faultsIn(plan), (kept) => search.try(withFaults(plan, kept)));
}

async function removeTime<F extends Failure>(search: Search<F>): Promise<void> {
  if (await search.try(withoutIdleTime(search.plan, QUIET_MS))) return;
  // Some bugs need time to build up state, such as a log that is long enough for a snapshot.
  for (let quietMs = longestQuietMs(search.plan) / 2; quietMs > QUIET_MS; quietMs /= 2)
    if (!(await search.try(withoutIdleTime(search.plan, Math.round(quietMs))))) return;
}

function longestQuietMs(plan: Plan): number {
  const faults = faultsIn(plan);
  const gaps = faults.map(({ startAtMs }, at) => startAtMs - (faults[at - 1]?.stopAtMs ?? 0));
  return Math.max(...gaps, plan.timeLimitMs - plan.recoveryMs - (faults.at(-1)?.stopAtMs ?? 0));
}

/** Tries the least value first, and then halves the value as long as that works. */
async function reduce<F extends Failure>(
  search: Search<F>,
  field: "concurrency" | "keyCount",
  least: number,
): Promise<void> {
  const to = (value: number): Promise<boolean> => search.try({ ...search.plan, [field]: value });
  if (search.plan[field] <= least || (await to(least))) return;
  for (let value = Math.floor(search.plan[field] / 2); value > least; value = Math.floor(value / 2))
    if (!(await to(value))) return;
}
