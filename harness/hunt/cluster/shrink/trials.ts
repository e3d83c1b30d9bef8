import type { Plan } from "../../../core/plans/plan.ts";
import { withOtherNoise } from "../../regression/similar-runs.ts";
import type { LiveFailure, Outcome } from "./runner.ts";

/** A plan and what its runs have shown so far. */
export interface Candidate {
  readonly plan: Plan;
  /** The runs that failed or passed. */
  runs: number;
  failures: number;
  unknowns: number;
  /** The most recent failure. */
  failure?: LiveFailure;
}

export interface TrialOptions {
  /** Runs a plan once. The result is ignored after `stop`. */
  readonly run: (plan: Plan, stop: AbortSignal) => Promise<Outcome>;
  /** Aborts when the time is up or the user interrupts. */
  readonly stop: AbortSignal;
  readonly leftMs: () => number;
  /** If so, each further run of a plan gets other noise, and its time limit says nothing about its cost. */
  readonly isSimulated?: boolean;
  /** If so, one failed run is enough, because it replays exactly, and no failure rate is measured. Default: false. */
  readonly isQuick?: boolean | undefined;
  /** The number of runs at a time. Default: 1. */
  readonly jobs?: number | undefined;
  /** The search ends once it has had these runs, and has only this time left. Default: it uses all its time. */
  readonly enough?: { readonly runs: number; readonly leftMs: number };
  /** Default: no limit. */
  readonly maxRuns?: number | undefined;
}

/** A candidate is given up once its unknown runs outnumber its other runs by this many. */
const MAX_UNKNOWN_LEAD = 3;

/** Runs plans within a budget, and decides from few runs whether a plan still fails. */
export class Trials {
  runs = 0;
  /** `budget`: a run did not fit. `unknown`: some candidate had only unknown runs. */
  end: "complete" | "budget" | "unknown" = "complete";
  /** This much of the time is kept for later. */
  reservedMs = 0;
  readonly #options: TrialOptions;
  readonly #candidates = new Map<string, Candidate>();
  readonly #keptAttempts = new Map<Candidate, number>();
  /** The time that the last conclusive run took beyond its time limit, to start, check and stop. */
  #overheadMs = 0;

  constructor(options: TrialOptions) {
    this.#options = options;
  }

  /** Equal plans share their results. */
  of(plan: Plan): Candidate {
    const { phases, concurrency, groups, keyCount, schedule, timeLimitMs } = plan;
    const stalls = [plan.stepper?.sites, plan.noiseSeed, plan.firstStartCrashes];
    const key = JSON.stringify([
      schedule,
      timeLimitMs,
      concurrency,
      keyCount,
      phases,
      groups,
      ...stalls,
    ]);
    const candidate = this.#candidates.get(key) ?? { plan, runs: 0, failures: 0, unknowns: 0 };
    this.#candidates.set(key, candidate);
    return candidate;
  }

  /**
   * Accepts a plan that fails twice, because once may be luck. Gives up when its other runs outnumber its failures by
   * `patience`; a later call with more patience continues from there. If the budget ends first, the majority decides.
   */
  async accepts(it: Candidate, patience: number): Promise<boolean> {
    return (await this.firstAccepted([it], patience)) !== undefined;
  }

  /** Like {@link accepts}, for the first of several candidates. Jobs that are left over give them further tries. */
  async firstAccepted(all: readonly Candidate[], patience: number): Promise<Candidate | undefined> {
    const { isQuick, jobs = 1 } = this.#options;
    const triesOf = (it: Candidate) => patience - (it.runs + it.unknowns - 2 * it.failures);
    for (;;) {
      const accepted = all.find((it) => it.failures >= (isQuick ? 1 : 2));
      if (accepted) return accepted;
      const tries = Array.from({ length: jobs }).flatMap((_, running) =>
        [...new Set(all)].flatMap((it) => (running < triesOf(it) ? { it, running } : [])),
      );
      if (tries.length === 0) break;
      const ran = await Promise.all(
        tries.slice(0, jobs).map(({ it, running }) => this.run(it, running)),
      );
      if (!ran.includes(true)) return all.find((it) => 2 * it.failures > it.runs);
    }
    const isUnknown = patience > 1 && all.some((it) => it.runs === 0);
    if (isUnknown && this.end === "complete") this.end = "unknown";
    return undefined;
  }

  /** Runs the candidate until it has had this many runs, or no more fit. */
  async measure(it: Candidate, runs: number): Promise<void> {
    const { isQuick, jobs = 1 } = this.#options;
    while (!isQuick && it.runs < runs) {
      const length = Math.min(jobs, runs - it.runs);
      const ran = await Promise.all(Array.from({ length }, (_, running) => this.run(it, running)));
      if (ran.includes(false)) return;
    }
  }

  /**
   * Runs the candidate once, unless it does not fit or its runs keep being unknown.
   * @param running the number of its runs that have not ended yet.
   * @returns whether it ran.
   */
  async run(candidate: Candidate, running = 0): Promise<boolean> {
    const { enough, isSimulated, leftMs, maxRuns = Infinity, run, stop } = this.#options;
    if (candidate.unknowns - candidate.runs >= MAX_UNKNOWN_LEAD) return false;
    const spareMs = leftMs() - (isSimulated ? 0 : candidate.plan.timeLimitMs);
    const isEnough = enough && this.runs >= enough.runs && leftMs() < enough.leftMs;
    const fits = !isEnough && this.runs < maxRuns && spareMs - this.reservedMs >= this.#overheadMs;
    const attempt = isSimulated ? candidate.runs + candidate.unknowns + running : 0;
    const plan = withOtherNoise(candidate.plan, attempt);
    const outcome = fits && !stop.aborted ? await run(plan, stop) : null;
    if (outcome === null || stop.aborted) {
      this.end = "budget";
      return false;
    }
    this.runs++;
    candidate[outcome === "unknown" ? "unknowns" : "runs"]++;
    if (outcome !== "unknown") this.#overheadMs = Math.max(0, spareMs - leftMs());
    if (typeof outcome === "string") return true;
    candidate.failures++;
    // Which run ends first must not decide which one is kept.
    if (attempt >= (this.#keptAttempts.get(candidate) ?? 0)) {
      candidate.failure = outcome;
      this.#keptAttempts.set(candidate, attempt);
    }
    return true;
  }
}
