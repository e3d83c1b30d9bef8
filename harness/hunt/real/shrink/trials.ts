import type { ClientGroup } from "../../../core/plans/client-groups.ts";
import type { Plan } from "../../../core/plans/plan.ts";

/** A run of a plan that showed the violation. */
export interface Failure {
  /** The moments that its findings point to, in milliseconds since the start of the run, earliest first. */
  readonly momentsMs: readonly number[];
  /** The clients that saw the violation, if the plan has groups. */
  readonly group?: ClientGroup | undefined;
}

/** A run is `unknown` if it could not have shown the violation. It is no evidence for or against its plan. */
export type Outcome<F extends Failure> = F | "passed" | "unknown";

/** A plan and what its runs have shown so far. */
export interface Candidate<F extends Failure> {
  readonly plan: Plan;
  /** The runs that failed or passed. */
  runs: number;
  failures: number;
  unknowns: number;
  /** The real time that the runs which failed or passed took in all. */
  tookMs: number;
  /** The most recent failure. */
  failure: F | null;
}

export interface TrialOptions<F extends Failure> {
  /** Runs a plan once. The result is ignored after `stop`. */
  readonly run: (plan: Plan, stop: AbortSignal) => Promise<Outcome<F>>;
  /** Aborts when the time is up or the user interrupts. */
  readonly stop: AbortSignal;
  /** The time that is left. */
  readonly leftMs: () => number;
  /** Default: no limit. */
  readonly maxRuns?: number | undefined;
}

interface Rules {
  /** Give up at once unless the first run fails. Later decisions continue from that run. */
  readonly isGuess: boolean;
  /** Give up as soon as the evidence is against the candidate, because others are as promising. */
  readonly isImpatient?: boolean;
  readonly reserveMs: number;
}

/** The log-likelihood ratio at which a candidate is accepted or rejected: odds of about 7 to 1. */
const DECISIVE = 1.9;
const MAX_RUNS_PER_DECISION = 8;
/** A candidate is given up once its unknown runs outnumber its other runs by this many. */
const MAX_UNKNOWN_LEAD = 3;
/** A candidate should fail as often as the original, but need not fail more often than this. */
const HIGHEST_RATE = 0.8;
/** A candidate that fails only this fraction as often has lost something that the violation needs. */
const FALLEN = 0.375;

/** Runs plans within a budget, and decides from few runs whether a plan still fails often enough. */
export class Trials<F extends Failure> {
  runs = 0;
  /** Whether a run was left out because it did not fit in the budget. */
  isSpent = false;
  readonly #options: TrialOptions<F>;
  readonly #candidates = new Map<string, Candidate<F>>();
  /** The time that the last conclusive run took beyond its time limit, to start, check and stop. */
  #overheadMs = 0;

  constructor(options: TrialOptions<F>) {
    this.#options = options;
  }

  /** Equal plans share their results. */
  of(plan: Plan): Candidate<F> {
    const { phases, concurrency, groups, keyCount, schedule, timeLimitMs } = plan;
    const key = JSON.stringify([schedule, timeLimitMs, concurrency, keyCount, phases, groups]);
    const known = this.#candidates.get(key);
    const candidate = known ?? {
      plan,
      runs: 0,
      failures: 0,
      unknowns: 0,
      tookMs: 0,
      failure: null,
    };
    this.#candidates.set(key, candidate);
    return candidate;
  }

  /** How long a run of the candidate will probably take. */
  costMs({ plan, runs, tookMs }: Candidate<F>): number {
    return runs > 0 ? tookMs / runs : plan.timeLimitMs + this.#overheadMs;
  }

  /**
   * Runs the candidate once, unless that would leave less than `reserveMs`, or its runs keep being unknown.
   * @returns whether the run took place.
   */
  async run(candidate: Candidate<F>, reserveMs = 0): Promise<boolean> {
    const { leftMs, maxRuns = Number.POSITIVE_INFINITY, run, stop } = this.#options;
    if (candidate.unknowns - candidate.runs >= MAX_UNKNOWN_LEAD) return false;
    const beforeMs = leftMs();
    const fits = this.runs < maxRuns && beforeMs - this.costMs(candidate) >= reserveMs;
    const outcome = fits && !stop.aborted ? await run(candidate.plan, stop) : null;
    if (outcome === null || stop.aborted) {
      this.isSpent = true;
      return false;
    }
    this.runs++;
    if (outcome === "unknown") {
      candidate.unknowns++;
      return true;
    }
    const tookMs = beforeMs - leftMs();
    this.#overheadMs = Math.max(0, tookMs - candidate.plan.timeLimitMs);
    candidate.runs++;
    candidate.tookMs += tookMs;
    if (outcome === "passed") return true;
    candidate.failures++;
    candidate.failure = outcome;
    return true;
  }

  /**
   * Runs the candidate until it is clear whether it fails at about `rate`. This is Wald's sequential probability ratio
   * test. At a high rate, two failures accept a candidate and two passes reject it. After eight runs, any evidence in favor accepts it.
   * @returns null if the budget ran out first, or the runs keep being unknown, and no evidence is in favor.
   */
  async decide(
    candidate: Candidate<F>,
    rate: number,
    { isGuess, isImpatient, reserveMs }: Rules,
  ): Promise<boolean | null> {
    for (;;) {
      const evidence = evidenceFor(candidate, rate);
      if (Math.abs(evidence) >= DECISIVE) return evidence > 0;
      if (candidate.runs >= MAX_RUNS_PER_DECISION) return evidence > 0;
      if (isImpatient && evidence < 0) return false;
      if (isGuess && candidate.runs + candidate.unknowns > 0 && candidate.failures === 0)
        return false;
      if (!(await this.run(candidate, reserveMs))) return evidence > 0 || null;
    }
  }
}

/** The estimated probability that a run fails, by Laplace's rule of succession. */
export function rateOf({ failures, runs }: Pick<Candidate<Failure>, "failures" | "runs">): number {
  return (failures + 1) / (runs + 2);
}

/** Whether the runs so far speak against the candidate failing at about `rate`. */
export function hasFallen(candidate: Candidate<Failure>, rate: number): boolean {
  return evidenceFor(candidate, rate) < 0;
}

/** The logarithm of how much likelier the results are at `rate` than at a fallen rate. */
function evidenceFor({ failures, runs }: Candidate<Failure>, rate: number): number {
  const wanted = Math.min(rate, HIGHEST_RATE);
  const perPass = Math.log((1 - wanted) / (1 - FALLEN * wanted));
  return failures * Math.log(1 / FALLEN) + (runs - failures) * perPass;
}
