// Any rebuild of a stepped program changes all its timing, so one passing replay proves nothing. A similar run has
// the same plan with other noise: other delays, and another order of threads.

import type { History } from "../../core/history/history.ts";
import { stallsIn } from "../../core/history/notes.ts";
import { type Plan, withStalls } from "../../core/plans/plan.ts";
import { countOf } from "../../core/text/numbers.ts";
import type { VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import { otherNoise } from "../independent-seeds/shrink/search.ts";
import { simulate } from "../simulate.ts";
import type { Subject } from "../subject.ts";

const RUNS = { least: 10, unmeasured: 20, most: 60 } as const;
/** The accepted chance that all runs pass although the failure is as likely as before. */
const MISS_CHANCE = 0.01;

export interface SimilarRuns {
  readonly runs: number;
  /** The runs without a failure in which a fault took effect, if the plan has one. */
  readonly passed: number;
  /** The plan of the last run, if that failed. */
  readonly failing: Plan | null;
  /** Why the latest run that neither passed nor failed did not count. */
  readonly reason: string | null;
}

export interface SimilarOptions {
  readonly subject: Subject;
  readonly hasFailed: (verdict: VerdictDocument) => boolean;
  /** Default: enough for the plan's failure rate. */
  readonly count?: number | undefined;
  /** Whether the first run is the plan itself. Default: false. */
  readonly startsExactly?: boolean;
  readonly interrupt?: AbortSignal;
  readonly onRun?: (soFar: SimilarRuns, count: number) => void;
}

/** Attempt 0 is the plan itself. A single stall would seldom meet its request again, so other attempts have many. */
export function withOtherNoise(plan: Plan, attempt: number): Plan {
  if (attempt === 0) return plan;
  const noisy = { ...plan, noiseSeed: otherNoise(plan.noiseSeed, attempt) };
  if (!plan.stepper?.sites?.stalls) return noisy;
  const { window: _, ...stalls } = plan.stepper.sites.stalls;
  return withStalls(noisy, stalls);
}

/** Simulates similar runs until one fails. */
export async function trySimilarRuns(plan: Plan, options: SimilarOptions): Promise<SimilarRuns> {
  const { count = neededRuns(plan), hasFailed, interrupt, onRun, startsExactly, subject } = options;
  let soFar: SimilarRuns = { runs: 0, passed: 0, failing: null, reason: null };
  while (soFar.runs < count && soFar.failing === null && !interrupt?.aborted) {
    const similar = withOtherNoise(plan, soFar.runs + (startsExactly ? 0 : 1));
    const { history, verdict } = await simulate(similar, {
      subject,
      ...(interrupt && { interrupt }),
    });
    if (interrupt?.aborted) break;
    const failing = hasFailed(verdict) ? similar : null;
    const reason = failing ? null : (whyNotPassed(verdict, plan) ?? missedStalls(history, plan));
    const passed = soFar.passed + Number(!failing && reason === null);
    soFar = { runs: soFar.runs + 1, passed, failing, reason: reason ?? soFar.reason };
    onRun?.(soFar, count);
  }
  return soFar;
}

/** A short plan need not test all that a whole run does, so gaps do not matter. */
function whyNotPassed({ doubts, nemesis, reason, valid }: VerdictDocument, { faults }: Plan) {
  if (valid === false || doubts?.length) return reason;
  const isHit = Object.values(nemesis).some(({ installed }) => installed > 0);
  return isHit || faults.length === 0 ? null : "No fault took effect.";
}

function missedStalls(history: History, { stepper }: Plan): string | null {
  const [site] = stepper?.sites?.stalls?.only ?? [];
  if (site === undefined || stallsIn(history)?.length) return null;
  return `No thread stalled in ${site.function}. If you have renamed or removed it, hunt again with --focus.`;
}

export function neededRuns({ failureRate }: Plan): number {
  if (failureRate === undefined) return RUNS.unmeasured;
  // The measured runs include those that selected the plan, so one failure is left out.
  const rate = Math.max(0.5, failureRate.failures - 1) / (failureRate.runs + 1);
  const needed = Math.ceil(Math.log(MISS_CHANCE) / Math.log(1 - rate));
  return Math.min(RUNS.most, Math.max(RUNS.least, needed));
}

/** The programs whose digests differ between the plans of two runs. */
export function changedPrograms(before: Plan["stepper"], now: Plan["stepper"]): readonly string[] {
  return Object.entries(before?.programs ?? {}).flatMap(([name, digest]) =>
    (now?.programs[name] ?? digest) === digest ? [] : name,
  );
}

/** Names those programs, and the simulator's model if its version differs. Either makes a replay another run. */
export function changesOf(before: Plan["stepper"], now: Plan["stepper"]): readonly string[] {
  if (!before || !now) return [];
  const [old, current] = [before.model ?? 1, now.model ?? 1];
  const model = `Faultline's model of Linux (version ${old}, now ${current})`;
  return [...changedPrograms(before, now), ...(old === current ? [] : [model])];
}

/** Says how many runs passed, and how often they failed before. */
export function similarText({ failureRate }: Plan, { failing, passed, reason, runs }: SimilarRuns) {
  const undecided = runs - passed - Number(failing !== null);
  const outcome = [
    `${passed} of ${countOf(runs, "similar run")} passed`,
    ...(failing ? ["the last one failed"] : []),
    ...(undecided > 0 ? [`${undecided} had no result`] : []),
  ];
  const before = failureRate
    ? `Before, ${failureRate.failures} of ${failureRate.runs} failed.`
    : "How often they failed before was not measured; replay --shrink measures that.";
  const why = undecided > 0 ? ` The last run without a result: ${reason}` : "";
  const now = failing && runs === 1 ? "The first run failed" : outcome.join(", and ");
  return `${now}. ${before}${why}`;
}
