import type { Plan } from "../../../core/plans/plan.ts";
import { ddmin } from "../../simulated/shrink/ddmin.ts";
import { faultsIn, keepingGroups, withFaults, withoutIdleTime } from "./live-plans.ts";
import { nearest, suspects } from "./suspects.ts";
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
  /** The moments that the findings of the recorded run point to. */
  readonly momentsMs: readonly number[];
  /** How long a fault may take to heal. */
  readonly healMs: number;
  /** Whether `keyCount` affects the workload. */
  readonly usesKeys: boolean;
  /** Called for the first plan that fails often enough, and then for each smaller plan that is accepted. */
  readonly onSmallest?: (candidate: Candidate<F>) => void;
}

export interface LiveShrunk<F extends Failure> {
  /** It has no runs if a single fault was enough. */
  readonly original: Candidate<F>;
  /** Null if no replay failed. */
  readonly smallest: Candidate<F> | null;
  /** A plan without faults that failed too, but not often enough to be accepted. */
  readonly withoutFaults?: Candidate<F>;
  readonly runs: number;
  /** `unknown`: the budget sufficed, but some candidate had too many unknown runs to be decided. */
  readonly end: "complete" | "budget" | "unknown";
}

/** Single faults get this many runs to fail in, and leave this part of the budget unless one has failed. */
const SINGLE_RUNS = 6;
const SINGLE_RESERVE = 0.3;
/** If findings point to faults, this many of the faults share those runs. */
const SUSPECTS = 3;
/** Each fault is one chance to hit the bug, so a single fault may fail much less often than the original. */
const SINGLE_RATE = 0.4;
/** Longer than the timeouts after which most systems take over the work of a node. */
const LONG_FAULT_MS = 10_000;
/**
 * A final read can fail without any fault, because it does not wait for work in progress. Such a failure must not
 * replace the recorded one, so a plan without faults has to fail this many times in a row.
 */
const RUNS_WITHOUT_FAULTS = 5;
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
  const singles = await trySingleFaults(trials, options, budgetMs);
  const single = singles.find((it) => it.failures > 0 && !hasFallen(it, SINGLE_RATE));
  const original = single
    ? trials.of(options.originals[0])
    : await reproduce(trials, options.originals, budgetMs);
  const [bestSingle = original] = singles.toSorted((a, b) => b.failures - a.failures);
  const first = single ?? [original, bestSingle].find(({ failures }) => failures > 0);
  if (first === undefined)
    return {
      original,
      smallest: null,
      runs: trials.runs,
      end: trials.isSpent ? "budget" : "unknown",
    };
  trials.isSpent = false;
  const search = new Search(trials, first, budgetMs, options);
  await keepFaultsNearViolation(search);
  await removeFaults(search);
  await removeTime(search);
  const group = search.smallest.failure?.group;
  if (group) await search.try(keepingGroups(search.plan, [group]));
  if (search.plan.groups === undefined) {
    if (options.usesKeys) await reduce(search, "keyCount", 1);
    // Each node keeps a client, because many violations show only between the clients of different nodes.
    await reduce(search, "concurrency", search.plan.nodes.length);
  }
  const end = search.isComplete ? "complete" : trials.isSpent ? "budget" : "unknown";
  const measured = await search.measure();
  // If few runs fit in the budget, a larger plan has hardly more evidence than a single fault that was rejected.
  const isNoBetter =
    faultsIn(measured.plan).length > 1 && measured.failures <= 2 * bestSingle.failures;
  const smallest = isNoBetter && bestSingle !== original ? bestSingle : measured;
  const { withoutFaults } = search;
  return { original, smallest, runs: trials.runs, end, ...(withoutFaults && { withoutFaults }) };
}

/**
 * Runs the most suspect faults alone, in turn, until one fails often enough. These runs are the shortest, and a right
 * guess saves all others. @returns the candidates that it ran.
 */
async function trySingleFaults<F extends Failure>(
  trials: Trials<F>,
  { momentsMs, originals: [plan] }: LiveShrinkOptions<F>,
  budgetMs: number,
): Promise<readonly Candidate<F>[]> {
  const faults = suspects(faultsIn(plan), momentsMs).slice(
    0,
    momentsMs.length > 0 ? SUSPECTS : SINGLE_RUNS,
  );
  const tried: Candidate<F>[] = [];
  let leastMs = 0;
  for (let turn = 0; turn < SINGLE_RUNS; turn++) {
    const fault = faults[turn % faults.length];
    if (fault === undefined) break;
    const stopAtMs = Math.max(fault.stopAtMs, fault.startAtMs + leastMs);
    // Later turns wait longer before the fault, for a system that must warm up or build up state.
    const quietMs = QUIET_MS * Math.min(turn + 1, 3);
    const alone = withFaults(plan, [{ ...fault, stopAtMs }]);
    const candidate = trials.of(withoutIdleTime(alone, quietMs));
    const hasAnyFailed = tried.some(({ failures }) => failures > 0);
    if (!(await trials.run(candidate, hasAnyFailed ? 0 : SINGLE_RESERVE * budgetMs))) break;
    tried.push(candidate);
    if (candidate.failures > 0) {
      const rules = { isGuess: false, isImpatient: true, reserveMs: 0 };
      if (await trials.decide(candidate, SINGLE_RATE, rules)) break;
    } else if (candidate.unknowns > 0 && leastMs === 0) {
      // No operation may have met the fault, or the system's timeouts may have expired only during the later faults.
      leastMs = LONG_FAULT_MS;
      turn--;
    }
  }
  return tried;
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
    if (!(await trials.run(candidate)) || candidate.failures === 0) continue;
    while (candidate.failures < 2 && candidate.runs < ORIGINAL_RUNS)
      if (!(await trials.run(candidate, (1 - ORIGINAL_SHARE) * budgetMs))) break;
    return candidate;
  }
  return trials.of(plans[0]);
}

/** The plans that were accepted so far, each smaller than the one before. */
class Search<F extends Failure> {
  isComplete = true;
  withoutFaults: Candidate<F> | undefined;
  readonly healMs: number;
  readonly #isSeenOnlyAtEnd: boolean;
  readonly #trials: Trials<F>;
  readonly #accepted: [Candidate<F>, ...Candidate<F>[]];
  readonly #rate: number;
  readonly #budgetMs: number;
  readonly #onSmallest: LiveShrinkOptions<F>["onSmallest"];

  constructor(
    trials: Trials<F>,
    first: Candidate<F>,
    budgetMs: number,
    { healMs, momentsMs, onSmallest }: LiveShrinkOptions<F>,
  ) {
    this.#trials = trials;
    this.healMs = healMs;
    this.#isSeenOnlyAtEnd = momentsMs.length === 0;
    this.#accepted = [first];
    // The recorded run failed too.
    this.#rate = rateOf({ failures: first.failures + 1, runs: first.runs + 1 });
    this.#budgetMs = budgetMs;
    this.#onSmallest = onSmallest;
    onSmallest?.(first);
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
    const dropsLastFault = faultsIn(plan).length === 0 && faultsIn(this.plan).length > 0;
    const isAccepted =
      dropsLastFault && this.#isSeenOnlyAtEnd
        ? await this.#alwaysFails(candidate)
        : await this.#trials.decide(candidate, this.#rate, { isGuess, reserveMs });
    if (isAccepted === null) this.isComplete = false;
    if (!isAccepted) return false;
    this.#accepted.push(candidate);
    this.#onSmallest?.(candidate);
    return true;
  }

  async #alwaysFails(candidate: Candidate<F>): Promise<boolean | null> {
    while (candidate.failures === candidate.runs && candidate.runs < RUNS_WITHOUT_FAULTS)
      if (!(await this.#trials.run(candidate))) break;
    if (candidate.failures === RUNS_WITHOUT_FAULTS) return true;
    if (candidate.failures > 0) this.withoutFaults = candidate;
    return candidate.failures < candidate.runs ? false : null;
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
  if (faults.length < 2) return;
  const atMs = failure?.momentsMs[0] ?? plan.timeLimitMs;
  const untilViolation = faults.filter(({ startAtMs }) => startAtMs <= atMs).length;
  for (const count of [...GUESSED_COUNTS.filter((it) => it < untilViolation), untilViolation]) {
    const kept = withFaults(plan, nearest(faults, atMs, Math.max(1, count)));
    if (await search.try(withoutIdleTime(kept, QUIET_MS, search.healMs), true)) return;
  }
}

async function removeFaults<F extends Failure>(search: Search<F>): Promise<void> {
  const { plan } = search;
  await ddmin(faultsIn(plan), (kept) => search.try(withFaults(plan, kept)));
}

async function removeTime<F extends Failure>(search: Search<F>): Promise<void> {
  const to = (quietMs: number): Promise<boolean> =>
    search.try(withoutIdleTime(search.plan, quietMs, search.healMs));
  if (await to(QUIET_MS)) return;
  // Some bugs need time to build up state, such as a log that is long enough for a snapshot.
  for (let quietMs = longestQuietMs(search.plan) / 2; quietMs > QUIET_MS; quietMs /= 2)
    if (!(await to(Math.round(quietMs)))) return;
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
