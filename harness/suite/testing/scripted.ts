import type { JobAttempt, JobResult, JobRunner } from "../../core/suites/job-result.ts";
import type { Clock } from "../../core/time/clock.ts";

/** The default result of a scripted job. */
export function passing(job: JobAttempt, more: Partial<JobResult> = {}): JobResult {
  return {
    outcome: "passed",
    reason: "No violation found.",
    seed: job.seed,
    violation: null,
    runs: 1,
    ops: { invoked: 1_000, ok: 950, info: 10 },
    faultsVerified: 5,
    durationMs: 10_000,
    folder: null,
    reproduce: `npx faultline ${job.args.join(" ")}`,
    ...more,
  };
}

export function violating(job: JobAttempt, anomaly: string, seed = job.seed): JobResult {
  return passing(job, {
    outcome: "violation",
    reason: `${anomaly} on key 1`,
    seed,
    violation: { checker: "linearizable", anomaly, shape: "", workload: "register" },
  });
}

/** Returns a job runner and a fake clock that advances by the reported duration of each job. */
export function scriptedClock(script: (job: JobAttempt) => JobResult): {
  readonly clock: Clock;
  readonly runJobProcess: JobRunner;
  readonly jobs: readonly JobAttempt[];
} {
  let nowNs = 0;
  const jobs: JobAttempt[] = [];
  return {
    jobs,
    clock: { now: () => nowNs, schedule: () => () => {} },
    runJobProcess: async (job) => {
      jobs.push(job);
      const result = script(job);
      nowNs += result.durationMs * 1_000_000;
      return result;
    },
  };
}
