import { existsSync, statSync } from "node:fs";
import { assertNever } from "../../core/assert.ts";
import { appendTo } from "../../core/files/files.ts";
import type { JobRunner } from "../../core/suites/job-result.ts";
import { appendToResultsLog, readResultsLog } from "../../core/suites/results-log.ts";
import { withStoredKeys } from "../../core/suites/stored-keys.ts";
import type { SuiteRunResult } from "../../core/suites/suite-run-result.ts";
import { asJson } from "../../core/text/as-json.ts";
import { createRealClock } from "../../core/time/real-clock.ts";
import { plural } from "../../core/values/plural.ts";
import { prepareDaemon } from "../../drivers/machine.ts";
import { annotations, renderSuiteSummary, renderSuiteText } from "../../report/suite-report.ts";
import { concludeSuite } from "../../suite/conclude-suite.ts";
import { type JobExecutor, redisJobExecutor } from "../../suite/redis/redis-job-executor.ts";
import { childProcessRunner } from "../../suite/run-job.ts";
import { runSuiteTasks } from "../../suite/run-tasks.ts";
import { type ExitCode, worstExitCode } from "../exit-code.ts";
import { listenForInterrupts } from "../interrupts.ts";
import { annotate, print, printStatus } from "../output.ts";
import { type PreparedSuiteRun, prepareSuiteRun } from "./prepare-suite-run.ts";
import type { SuiteFlags } from "./suite-flags.ts";

/** GitHub discards a larger job summary. */
const SUMMARY_LIMIT_BYTES = 1_000 * 1_024;

/** Starts or resumes a suite run, then evaluates it and reports the result. */
export async function runSuite(flags: SuiteFlags): Promise<ExitCode> {
  const prepared = await prepareSuiteRun(flags, new Date());
  const { folder, plan, suite } = prepared;
  folder.writePlan(plan);
  const interrupts = listenForInterrupts(
    printStatus,
    "Stopping. Running jobs are aborted, and will run again when you resume the suite run.",
  );
  try {
    if (flags.engine === "local" && needsDocker(prepared)) await prepareDaemon(printStatus);
    const engine = await openExecutor(flags, prepared, printStatus);
    try {
      await runJobs(prepared, engine.runJob, interrupts.signal, printStatus);
    } finally {
      await engine.close();
    }
  } finally {
    interrupts.stop();
  }
  if (interrupts.signal.aborted) return 130;
  const suiteRun = concludeSuite(folder, plan.runName, plan.shard, suite.quarantine);
  report(suiteRun, flags);
  return exitCodeOf(suiteRun);
}

/** Prints the result of a suite run. In GitHub Actions, also writes annotations and the job summary. */
export function report(suiteRun: SuiteRunResult, { json, out, name }: SuiteFlags): void {
  const { records: _, ...document } = suiteRun;
  if (json) print(asJson(withStoredKeys(document)));
  else print(`${renderSuiteText(suiteRun)}trend: ${out}/${name}/index.html\n`);
  if (process.env.GITHUB_ACTIONS) annotate(annotations(suiteRun));
  const summary = process.env.GITHUB_STEP_SUMMARY;
  if (!summary) return;
  const used = existsSync(summary) ? statSync(summary).size : 0;
  appendTo(summary, renderSuiteSummary(suiteRun, Math.max(0, SUMMARY_LIMIT_BYTES - used)));
}

export function exitCodeOf({ objections }: SuiteRunResult): ExitCode {
  return worstExitCode(objections.map(({ exitCode }) => exitCode));
}

/** If any job uses Docker, images are built once up front, before parallel jobs need them. */
function needsDocker({ plan }: PreparedSuiteRun): boolean {
  return plan.tasks.some(({ cell }) => cell.driver === "docker");
}

async function runJobs(
  { budgetMs, folder, isResumed, jobs, plan, suite }: PreparedSuiteRun,
  runJob: JobRunner,
  interrupt: AbortSignal,
  printStatus: (message: string) => void,
): Promise<void> {
  const { runName, tasks } = plan;
  const finished = readResultsLog(folder.log).filter(
    (line) => line.runName === runName && tasks.some(({ id }) => id === line.task),
  );
  const resumed = isResumed ? `, resuming after ${plural(finished.length, "finished job")}` : "";
  printStatus(
    `${plan.suite}, run ${runName}: ${plural(tasks.length, "job")}, ${jobs} at a time${resumed}`,
  );
  let count = finished.length;
  await runSuiteTasks({
    suite: plan.suite,
    runName,
    tasks,
    finished,
    budgetMs,
    jobs,
    interrupt,
    remeasure: suite.remeasure,
    commit: await currentCommit(),
    runJob: (job, abort) => runJob({ ...job, suiteStartedAt: plan.startedAt }, abort),
    clock: createRealClock(),
    timestamp: () => new Date().toISOString(),
    onStart: ({ id, why }) => printStatus(`  started: ${id} (${why})`),
    onLine: (line) => {
      appendToResultsLog(folder.log, line);
      const seconds = (line.result.durationMs / 1_000).toFixed(1);
      printStatus(`  ${++count}/${tasks.length} ${line.outcome}: ${line.task} in ${seconds} s`);
    },
  });
}

async function openExecutor(
  { config, engine, redis }: SuiteFlags,
  { budgetMs, folder }: PreparedSuiteRun,
  printStatus: (message: string) => void,
): Promise<JobExecutor> {
  switch (engine) {
    case "local":
      return { runJob: childProcessRunner(folder.path, config), close: async () => {} };
    case "bullmq":
      return redisJobExecutor(redis, budgetMs, printStatus);
    default:
      return assertNever(engine);
  }
}

/** Returns the current Git commit, or null outside a repository. */
async function currentCommit(): Promise<string | null> {
  if (process.env.GITHUB_SHA) return process.env.GITHUB_SHA;
  const { execaSync } = await import("execa");
  const { failed, stdout } = execaSync("git", ["rev-parse", "HEAD"], { reject: false });
  return failed ? null : stdout;
}
