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
  /** The time that the last conclusive run took beyond its time limit, to start, check and stop. */
  #overheadMs = 0;

  constructor(options: TrialOptions) {
    this.#options = options;
  }

  /** Equal plans share their results. */
  of(plan: Plan): Candidate {
    const { phases, concurrency, groups, keyCount, schedule, timeLimitMs } = plan;
    const stalls = [plan.stepper?.sites, plan.noiseSeed];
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
    while (it.failures < 2 && it.runs + it.unknowns - 2 * it.failures < patience)
      if (!(await this.run(it))) return 2 * it.failures > it.runs;
    if (it.runs === 0 && patience > 1 && this.end === "complete") this.end = "unknown";
    return it.failures >= 2;
  }

  /** Runs the candidate once, unless it does not fit or its runs keep being unknown. @returns whether it ran. */
  async run(candidate: Candidate): Promise<boolean> {
    const { isSimulated, leftMs, maxRuns = Infinity, run, stop } = this.#options;
    if (candidate.unknowns - candidate.runs >= MAX_UNKNOWN_LEAD) return false;
    const spareMs = leftMs() - (isSimulated ? 0 : candidate.plan.timeLimitMs);
    // A simulated result is replayed once more, for its details.
    const neededMs = (isSimulated ? 2 : 1) * this.#overheadMs;
    const fits = this.runs < maxRuns && spareMs - this.reservedMs >= neededMs;
    const attempt = isSimulated ? candidate.runs + candidate.unknowns : 0;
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
    candidate.failure = outcome;
    return true;
  }
}
