import { assertNever } from "../core/assert.ts";
import type { ResultLine } from "../core/suites/results-log.ts";
import { median } from "../core/values/statistics.ts";
import { SHRINK_BUDGET_S } from "../options/hunt-options.ts";
import type { SuiteJob } from "./jobs.ts";

/** Number of recent results that an estimate is based on. */
const LAST_RUNS = 7;

/** Estimates a job's duration: the median of its recent results, or a guess from its flags. */
export function estimateMs(job: SuiteJob, log: readonly ResultLine[]): number {
  // A hunt that ended early with a violation says nothing about the next one.
  if (job.hunt !== undefined) {
    // A budget is real time, also in the simulator.
    const driver = job.driver === "sim" ? "local" : job.driver;
    return firstGuessMs({ ...job, driver, testCount: 1 }) + shrinkingMs(job);
  }
  const last = log
    .filter((line) => line.cell === job.id && line.outcome !== "not-run")
    .slice(-LAST_RUNS)
    .map(({ result }) => result.durationMs);
  return median(last) ?? firstGuessMs(job);
}

/** The time that a task needs to get its outcome. A violation counts even if no time is left to shrink it. */
export function neededMs(task: { readonly cell: SuiteJob; readonly estimateMs: number }): number {
  return task.estimateMs - shrinkingMs(task.cell);
}

function shrinkingMs({ hunt, options }: SuiteJob): number {
  if (hunt === undefined || options?.shrink === false) return 0;
  return 1_000 * Number(options?.shrinkBudget ?? SHRINK_BUDGET_S);
}

/** A canary finds its bug in about two runs. Other jobs use all their runs. */
function firstGuessMs({ driver, isCanary, testCount, timeLimit }: SuiteJob): number {
  const runs = isCanary ? Math.min(2, testCount) : testCount;
  switch (driver) {
    case "sim":
      return 1_000 + runs * 150 * timeLimit;
    case "local":
      return 3_000 + runs * (timeLimit + 3) * 1_000;
    case "docker":
      return 6_000 + runs * (timeLimit + 8) * 1_000;
    case "kubernetes":
      return 10_000 + runs * (timeLimit + 20) * 1_000;
    default:
      return assertNever(driver);
  }
}
