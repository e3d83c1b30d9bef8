import { ddminInBatches } from "../../ddmin.ts";
import { type Cut, planOf, whole, withSteps } from "./cut-plan.ts";
import { firstFailingCut } from "./cuts.ts";
import { nearest, type Span, type Timeline } from "./timeline.ts";
import { type Candidate, type TrialOptions, Trials } from "./trials.ts";

interface ShrinkOptions extends TrialOptions {
  /** Ways to replay the failed run, the most promising first. */
  readonly timelines: readonly [Timeline, ...Timeline[]];
  /** The time of the first wrong result. Undefined if only the end of the run showed the failure. */
  readonly atMs: number | undefined;
  /** When the failure had shown, at the latest. Default: at the end. */
  readonly wrongMs?: number | undefined;
  /** The first key of the group that got the wrong result. */
  readonly failedGroup?: number | undefined;
  /** Whether `keyCount` affects the workload. */
  readonly usesKeys: boolean;
  readonly onSmallest?: (candidate: Candidate) => void;
}

export interface Shrunk extends Pick<Trials, "end" | "runs"> {
  /** It has no runs if a guess was right. */
  readonly original: Candidate;
  /** Null if no replay failed. */
  readonly smallest: Candidate | null;
  /** Whether the last episode of the smallest plan is known to do the damage. */
  readonly isCut?: boolean | undefined;
  /** A plan without faults that failed too, but not often enough to be accepted. */
  readonly withoutFaults?: Candidate | undefined;
}

/** How many episodes before the failure to try, with the cheapest runs first. */
const GUESSES = [
  { count: 1, slack: 1 },
  { count: 2, slack: 1 },
  { count: 1, slack: 3 },
  { count: 2, slack: 2 },
  { count: 5, slack: 1 },
];
const GUESS_ROUNDS = 6;
/** A final read that comes too early fails without any fault, and that must not replace the recorded failure. */
const RUNS_WITHOUT_FAULTS = 5;
/** The failure rate of the result is measured in this many runs, if time is left. */
const FINAL_RUNS = 6;
/** A simulated run is cheaper, and a saved test needs the rate of its plan. */
const SIMULATED = { guessRounds: 30, finalRuns: 12, finalShare: 0.2, quickRounds: 1 } as const;

/** Shrinks a run that may fail only sometimes. On real nodes, the budget has about ten runs. Never rejects unless `run` does. */
export async function shrink(options: ShrinkOptions): Promise<Shrunk> {
  const { isQuick, isSimulated, timelines } = options;
  const trials = new Trials(options);
  if (isSimulated && !isQuick) trials.reservedMs = SIMULATED.finalShare * options.leftMs();
  const guess = await (timelines[0].isExact ? firstOfCuts : firstFailing)(trials, options);
  const original = trials.of(planOf(whole(guess?.timeline ?? timelines[0])));
  if (!guess) return { original, smallest: null, runs: trials.runs, end: trials.end };
  trials.end = "complete";
  const reduction = new Reduction(guess, trials, options);
  // Each removal gets one run before any gets a second.
  for (const patience of [1, 2]) {
    await reduction.removeFaults(patience);
    if (!isQuick) await reduction.removeLoad(patience);
  }
  const [{ end }, { smallest, withoutFaults }] = [trials, reduction];
  trials.reservedMs = 0;
  await trials.measure(smallest, isSimulated ? SIMULATED.finalRuns : FINAL_RUNS);
  return { original, smallest, withoutFaults, end, runs: trials.runs, isCut: guess.isFirst };
}

/** Removes parts from a cut that fails. */
class Reduction {
  smallest: Candidate;
  withoutFaults: Candidate | undefined;
  #cut: Cut;
  readonly #trials: Trials;
  readonly #options: ShrinkOptions;

  constructor(cut: Cut, trials: Trials, options: ShrinkOptions) {
    [this.#cut, this.#trials, this.#options] = [cut, trials, options];
    this.smallest = trials.of(planOf(cut));
    options.onSmallest?.(this.smallest);
  }

  async removeFaults(patience: number): Promise<void> {
    await this.#keep({ startsCalmly: true }, 1);
    await this.#fewest(this.#cut.episodes, patience, (episodes) => ({ episodes }));
    const steps = [...new Set(this.#cut.episodes.flatMap((it) => it.steps))];
    await this.#fewest(steps, patience, (kept) => ({
      episodes: withSteps(this.#cut.episodes, kept),
    }));
    if (this.#options.isSimulated) await this.#keep({ keepsPower: true }, patience);
  }

  async removeLoad(patience: number): Promise<void> {
    const keep = (parts: Partial<Cut>) => this.#keep(parts, patience);
    const { concurrency, groups = [], keyCount, nodes } = this.smallest.plan;
    // A crash names no client, so any group may do.
    const needed = (this.smallest.failure?.group ?? groups[0])?.firstKey ?? 0;
    const others = groups.map((it) => it.firstKey).filter((it) => it !== needed);
    await this.#fewest(others, patience, (kept) => ({ groups: [needed, ...kept] }));
    // Some bugs need time to build up state, such as a log that is long enough for a snapshot.
    await lowest(1, Math.min(this.#cut.slack, 8), (slack) => keep({ slack }));
    if (groups.length > 0) return;
    if (this.#options.usesKeys) await lowest(1, keyCount, (keyCount) => keep({ keyCount }));
    // Each node keeps a client, because many violations show only between the clients of different nodes.
    await lowest(nodes.length, concurrency, (concurrency) => keep({ concurrency }));
  }

  async #fewest<T>(
    items: readonly T[],
    patience: number,
    partsOf: (kept: readonly T[]) => Partial<Cut>,
  ) {
    await ddminInBatches(items, async (subsets) => {
      // A failure that needs no fault is mostly common, so a hunt gives it one try.
      const isTried = this.#options.isQuick && patience > 1;
      const all = [...subsets].filter(({ length }) => length > 0 || !isTried).map(partsOf);
      const candidates = all.map((parts) => this.#trials.of(planOf({ ...this.#cut, ...parts })));
      const first =
        this.#options.isSimulated && (await this.#trials.firstAccepted(candidates, patience));
      for (const [at, parts] of all.entries())
        if ((!first || first === candidates[at]) && (await this.#keep(parts, patience))) return at;
      return null;
    });
  }

  async #keep(parts: Partial<Cut>, patience: number): Promise<boolean> {
    const [trials, { atMs, isQuick, onSmallest }] = [this.#trials, this.#options];
    if (parts.episodes?.length === 0 && this.withoutFaults) return false;
    const next = trials.of(planOf({ ...this.#cut, ...parts }));
    if (parts.slack && next.plan.timeLimitMs > this.smallest.plan.timeLimitMs) return false;
    if (next !== this.smallest && !(await trials.accepts(next, patience))) return false;
    if (parts.episodes?.length === 0 && atMs === undefined && !isQuick) {
      while (next.failures === next.runs && next.runs < RUNS_WITHOUT_FAULTS)
        if (!(await trials.run(next))) break;
      this.withoutFaults = next.failures < RUNS_WITHOUT_FAULTS ? next : undefined;
      if (this.withoutFaults) return false;
    }
    if (next !== this.smallest) onSmallest?.(next);
    [this.#cut, this.smallest] = [{ ...this.#cut, ...parts }, next];
    return true;
  }
}

/** Takes turns among the guesses and the whole run. If none is accepted, one that failed once is better than nothing. */
async function firstFailing(trials: Trials, options: ShrinkOptions): Promise<Cut | undefined> {
  const { atMs, isSimulated, timelines } = options;
  const [timeline] = timelines;
  const near = (count: number) => nearest(timeline.episodes, count, atMs);
  const guesses = GUESSES.map(({ count, slack }) => ({ timeline, slack, episodes: near(count) }));
  // The whole of a simulated run replays exactly anyway.
  const wholes = timelines.map(whole).filter((it) => !isSimulated || it.episodes.length <= 2);
  const cuts: readonly Cut[] = [...guesses, ...wholes];
  const rounds = isSimulated ? SIMULATED.guessRounds : GUESS_ROUNDS;
  const hasFailed = (cut: Cut) => trials.of(planOf(cut)).failures > 0;
  for (let patience = 1; patience <= rounds; patience++)
    for (const cut of cuts) {
      // The budget is too small to shrink a large plan down to a guess that has already failed.
      if (cut.episodes.length > 2 && !hasFailed(cut) && cuts.some(hasFailed)) continue;
      if (await trials.accepts(trials.of(planOf(cut)), patience)) return cut;
    }
  return cuts.find(hasFailed);
}

/** Finds the episode that did the damage, and tries it without the earlier ones. */
async function firstOfCuts(trials: Trials, options: ShrinkOptions): Promise<Cut | undefined> {
  const { atMs, failedGroup, isQuick, jobs = 1, timelines, wrongMs = Infinity } = options;
  const [timeline] = timelines;
  const begun = timeline.episodes.filter((it) => it.fromMs <= wrongMs);
  const own = failedGroup !== undefined && { groups: [failedGroup] };
  const alone = (episodes: readonly Span[]): Cut => ({
    timeline,
    episodes,
    slack: 2,
    startsCalmly: true,
  });
  const firstOf = async (cuts: readonly Cut[], patience: number) => {
    const candidates = cuts.map((it) => trials.of(planOf(it)));
    const accepted = await trials.firstAccepted(candidates, patience);
    return accepted && cuts[candidates.indexOf(accepted)];
  };
  // Most damage shows at once, and one episode costs less than any cut.
  const near = nearest(begun, 1, atMs);
  const brief = { ...alone(near), hasShortLags: true };
  const atOnce =
    begun.length > (isQuick ? 1 : 0) &&
    (await firstOf([{ ...brief, ...own }, brief], isQuick ? 1 : 2));
  if (atOnce) return { ...atOnce, isFirst: true };

  const cutAt = (count: number, ...then: Span[]): Cut => ({
    timeline,
    episodes: [...begun.slice(0, count), ...then],
    slack: Infinity,
  });
  const fails = async (cut: Cut): Promise<boolean | null> => {
    const it = trials.of(planOf(cut));
    return it.runs + it.unknowns > 0 || (await trials.run(it)) ? it.failures > 0 : null;
  };
  const guess = begun.indexOf(near[0] as Span) + 1;
  const { count, isFirst } = await firstFailingCut(begun.length, guess, jobs, (it) =>
    fails(cutAt(it)),
  );
  // Without a run of this cut, a budget that ends in the guesses would leave no result.
  const cut = (await fails(cutAt(count))) ? { ...cutAt(count), isFirst } : undefined;
  const last = (length: number) => alone(begun.slice(0, count).slice(-length));
  const guesses = [{ ...last(1), ...own }, last(1), ...(count > 2 ? [{ ...last(2), ...own }] : [])];
  const rounds = count <= 1 && isQuick && cut ? 0 : isQuick ? SIMULATED.quickRounds : GUESS_ROUNDS;
  for (let patience = 1; patience <= rounds; patience++) {
    const accepted = await firstOf(guesses, patience);
    if (accepted) return { ...accepted, isFirst };
  }
  const revealing = begun[count - 1];
  if (!cut || !revealing || count <= 2)
    return cut ?? guesses.find((it) => trials.of(planOf(it)).failures > 0);
  // That episode may only have revealed the damage of an earlier one, as a restart does.
  const earlier = await firstFailingCut(count - 1, -1, jobs, (it) => fails(cutAt(it, revealing)));
  return { ...cutAt(earlier.count, revealing), isFirst };
}

/** Tries `least` and its doubles below `current`, until one holds. */
async function lowest(least: number, current: number, holds: (value: number) => Promise<boolean>) {
  for (let value = least; value < current; value *= 2) if (await holds(value)) return;
}
