import { createHash } from "node:crypto";
import type { JobAttempt, JobResult, JobRunner, Outcome } from "../core/suites/job-result.ts";
import type { ResultLine } from "../core/suites/results-log.ts";
import type { Clock } from "../core/time/clock.ts";
import { plural } from "../core/values/plural.ts";
import { formerName } from "../core/verdicts/failure-groups.ts";
import { jobCommand } from "./job-command.ts";
import type { SuiteJob } from "./jobs.ts";
import type { Task } from "./order.ts";
import { SuiteBudget } from "./suite-budget.ts";

/** Hex digits. Among a million fingerprints, the chance of a collision is about 1 in 500. */
const DIGITS = 12;

/**
 * Identifies a violation across suite runs by system, settings, workload, checker, anomaly, cycle shape and faults.
 * Values, times, seeds, nodes and the driver are ignored. Equal fingerprints most likely have the same cause.
 */
function violationFingerprint(
  { nemesis, settings, system }: Pick<SuiteJob, "system" | "settings" | "nemesis">,
  { anomaly, checker, shape, workload }: NonNullable<JobResult["violation"]>,
): string {
  const set = Object.entries(settings)
    .map(([name, value]) => `${name}=${value}`)
    .sort();
  const faults = (nemesis ?? "default").split(",").sort();
  const text = JSON.stringify([system, set, workload, checker, anomaly, shape, faults]);
  return createHash("sha256").update(text).digest("hex").slice(0, DIGITS);
}

export interface SuiteRunOptions {
  readonly suite: string;
  readonly runName: string;
  /** In the order in which they should start. */
  readonly tasks: readonly Task[];
  /** The results recorded before the suite run was resumed. */
  readonly finished: readonly ResultLine[];
  readonly budgetMs: number;
  /** Number of tasks to run in parallel. */
  readonly jobs: number;
  /** Number of reruns after a violation. */
  readonly remeasure: number;
  readonly commit: string | null;
  readonly runJob: JobRunner;
  readonly clock: Clock;
  /** Returns the current time (ISO 8601, UTC). */
  readonly timestamp: () => string;
  readonly interrupt: AbortSignal;
  readonly onStart: (task: Task) => void;
  /** Called once per finished task, before the next task takes its slot. */
  readonly onLine: (line: ResultLine) => void;
}

/** One retry, because an infrastructure error can be transient. */
const MAX_ATTEMPTS = 2;
/** A job is considered hung after LIMIT_MS plus LIMIT_FACTOR times its estimated duration. */
const LIMIT_FACTOR = 4;
const LIMIT_MS = 120_000;

/**
 * Runs tasks until all are done, the budget runs out or the user interrupts. Skips tasks that are already finished or
 * do not fit into the remaining budget, and aborts tasks that overrun the budget by too much.
 * @returns The results of all finished tasks, including those from before a resumption.
 */
export async function runSuiteTasks(options: SuiteRunOptions): Promise<readonly ResultLine[]> {
  const { budgetMs, clock, finished, interrupt, jobs, tasks } = options;
  const spentBeforeMs = Math.max(0, ...finished.map(({ elapsedMs }) => elapsedMs));
  const budget = new SuiteBudget(clock, budgetMs, spentBeforeMs);
  const isFinished = new Set(finished.map(({ task }) => task));
  const pending = tasks.filter(({ id }) => !isFinished.has(id));
  const lines = [...finished];
  const work = async (): Promise<void> => {
    for (let task = pending.shift(); task !== undefined; task = pending.shift()) {
      if (interrupt.aborted) return;
      if (!budget.fits(task)) continue;
      options.onStart(task);
      const line = await runTask(task, options, budget);
      if (line === null) continue;
      lines.push(line);
      options.onLine(line);
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return lines;
}

/** Returns null if the task was interrupted or ran out of budget. The task then counts as not run. */
async function runTask(
  task: Task,
  options: SuiteRunOptions,
  budget: SuiteBudget,
): Promise<ResultLine | null> {
  const { commit, interrupt, runName, runJob, suite, timestamp } = options;
  const { cell, id, why } = task;
  let attempt = 0;
  let result: JobResult;
  do {
    attempt++;
    result = await runJob(attemptOf(task, options, attempt, budget), interrupt);
    if (interrupt.aborted) return null;
    if (result.outcome === "infrastructure" && budget.leftMs() === 0) {
      if (why !== "canary") return null;
      result = { ...result, outcome: "unknown" };
    }
  } while (attempt < MAX_ATTEMPTS && shouldRetry(result, budget));
  const evaluated = applyExpectation(task, result);
  const isBad = evaluated.outcome === "violation";
  const measured = isBad
    ? await measure(task, result, attempt, options, budget)
    : { hits: 0, tries: 0 };
  if (interrupt.aborted) return null;
  return {
    schema: 1,
    suite,
    runName,
    task: id,
    cell: cell.id,
    why,
    commit,
    attempts: attempt,
    result,
    ...evaluated,
    ...measured,
    fingerprint: isBad && result.violation ? violationFingerprint(cell, result.violation) : null,
    ...(isBad &&
      result.others && {
        otherFingerprints: result.others.map((it) => violationFingerprint(cell, it.violation)),
      }),
    ...formerFingerprintsOf(task, result),
    bug: cell.bug,
    isExpected: cell.expected !== null,
    system: cell.system,
    workload: cell.workload,
    nemesis: cell.nemesis,
    driver: cell.driver,
    elapsedMs: Math.round(budget.elapsedMs()),
    finishedAt: timestamp(),
  };
}

function formerFingerprintsOf(
  { cell }: Task,
  result: JobResult,
): Pick<ResultLine, "formerFingerprints"> {
  const pairs = [result, ...(result.others ?? [])].flatMap(({ violation }) => {
    if (!violation || formerName(violation.shape) === violation.shape) return [];
    const former = { ...violation, shape: formerName(violation.shape) };
    return [[violationFingerprint(cell, violation), violationFingerprint(cell, former)]];
  });
  return pairs.length > 0 ? { formerFingerprints: Object.fromEntries(pairs) } : {};
}

/** Never retries evidence against the system: a violation, a crashed node or an undecided history. */
function shouldRetry(result: JobResult, budget: SuiteBudget): boolean {
  if (result.outcome === "infrastructure") return budget.leftMs() > 0;
  return result.isTooThin === true && budget.hasRoomFor(result.durationMs);
}

function attemptOf(
  { cell, seed, estimateMs, id }: Task,
  options: SuiteRunOptions,
  attempt: number,
  budget: SuiteBudget,
): JobAttempt {
  const { runName, suite } = options;
  return {
    suite,
    runName,
    cell: id,
    seed,
    attempt,
    args: jobCommand(cell, seed),
    limitMs: Math.min(LIMIT_MS + LIMIT_FACTOR * estimateMs, budget.leftMs()),
  };
}

/**
 * Reruns the failing seed, as far as the budget allows, to measure how often the violation reproduces. A rerun that
 * passes never cancels the violation. The original run counts as one of the tries. A hunt makes its own reruns.
 */
async function measure(
  task: Task,
  found: JobResult,
  attempts: number,
  options: SuiteRunOptions,
  budget: SuiteBudget,
): Promise<Pick<ResultLine, "hits" | "tries">> {
  const { failures = 0, runs = 0 } = found.repeats ?? {};
  if (task.why === "hunt") return { hits: 1 + failures, tries: 1 + runs };
  const counts = { hits: 1, tries: 1 };
  const again = { ...task, seed: found.seed, cell: { ...task.cell, testCount: 1 } };
  for (let n = 1; n <= options.remeasure && !options.interrupt.aborted; n++) {
    if (!budget.hasRoomFor(found.durationMs / Math.max(1, found.runs))) break;
    const job = attemptOf(again, options, attempts + n, budget);
    const result = await options.runJob(job, options.interrupt);
    if (result.outcome === "infrastructure") continue;
    counts.tries++;
    if (result.outcome === "violation") counts.hits++;
  }
  return counts;
}

/** Adjusts the outcome of a job that had to find a planted bug or an expected violation. */
function applyExpectation(
  { cell: { bug, expected } }: Task,
  { outcome, reason, runs, violation }: JobResult,
): { readonly outcome: Outcome; readonly reason: string } {
  if (outcome === "infrastructure" || (bug === null && expected === null))
    return { outcome, reason };
  const isFound = outcome === "violation";
  if (bug !== null) {
    return isFound
      ? { outcome: "passed", reason: `the planted bug was found: ${reason}` }
      : {
          outcome: "unknown",
          reason: `the canary was missed: ${plural(runs, "run")} did not find the planted bug ${bug}`,
        };
  }
  if (!isFound)
    return {
      outcome: "unknown",
      reason: `the expected violation was not found: ${expected?.why ?? ""}`,
    };
  const isRight = expected?.anomaly === null || expected?.anomaly === violation?.anomaly;
  return isRight
    ? { outcome: "passed", reason: `as expected (${expected?.why}): ${reason}` }
    : { outcome: "violation", reason: `expected ${expected?.anomaly}, but found: ${reason}` };
}
