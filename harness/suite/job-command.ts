import type { SuiteJob } from "./jobs.ts";

/** Returns the `faultline` arguments that run a job, for the child process or for a user to copy. */
export function jobCommand(job: SuiteJob, seed: number): readonly string[] {
  const { bug, driver, nemesis, settings, system, workload } = job;
  return [
    "run",
    system,
    "--on",
    driver,
    "--node-count",
    String(job.nodeCount),
    ...(workload === null ? [] : ["--workload", workload]),
    ...(nemesis === null ? [] : ["--nemesis", nemesis]),
    ...(bug === null ? [] : ["--bug", bug]),
    ...Object.entries(settings).flatMap(([name, value]) => ["--set", `${name}=${value}`]),
    ...(job.availability === undefined ? [] : ["--availability", String(job.availability)]),
    ...Object.entries(job.thresholds).flatMap((pair) => ["--threshold", pair.join("=")]),
    "--time-limit",
    String(job.timeLimit),
    "--rate",
    String(job.rate),
    "--nemesis-interval",
    String(job.nemesisInterval),
    "--concurrency",
    job.concurrency,
    "--key-count",
    String(job.keyCount),
    "--test-count",
    String(job.testCount),
    "--seed",
    String(seed),
  ];
}
