import type { JobAttempt, JobResult } from "../../core/suites/job-result.ts";
import { appendToResultsLog, readResultsLog } from "../../core/suites/results-log.ts";
import type { Quarantine, SuiteRunResult } from "../../core/suites/suite-run-result.ts";
import { type Config, parseConfig } from "../../system/config.ts";
import { jobsOfSuite, type SystemCatalog } from "../jobs.ts";
import { orderOf } from "../order.ts";
import { runSuiteTasks } from "../run-tasks.ts";
import type { SuiteFolder } from "../suite-folder.ts";
import { scriptedClock } from "./scripted.ts";

const SHARD = { index: 1, count: 1 } as const;

/** Returns the name of the suite run on day `n` of November. */
export function suiteRunName(n: number): string {
  return `2026-11-${String(n).padStart(2, "0")}`;
}

export interface ScriptedSuiteRun {
  readonly suiteRun: SuiteRunResult;
  readonly code: number;
  readonly jobs: readonly JobAttempt[];
}

/** Executes run `n` of the suite `nightly` on top of the earlier runs' files. `script` supplies the job results. */
export async function runScriptedSuite(
  folder: SuiteFolder,
  config: Config,
  n: number,
  script: (job: JobAttempt) => JobResult,
  quarantine: readonly Quarantine[] = [],
  catalog?: SystemCatalog,
): Promise<ScriptedSuiteRun> {
  const suite = parseConfig(config, "faultline.config.ts").suites.nightly;
  if (!suite) throw new Error("the configuration has no suite named nightly");
  const name = suiteRunName(n);
  const tasks = orderOf(jobsOfSuite(suite, catalog), readResultsLog(folder.log), name);
  const plan = { suite: "nightly", runName: name, shard: SHARD, startedAt: `${name}T02:00:00Z` };
  folder.writePlan({ schema: 1, ...plan, tasks });
  const { clock, runJobProcess, jobs } = scriptedClock(script);
  await runSuiteTasks({
    suite: "nightly",
    runName: name,
    tasks,
    finished: [],
    jobs: 1,
    remeasure: 3,
    runJob: runJobProcess,
    clock,
    budgetMs: suite.budget * 1_000,
    commit: `c0ffee${n}`,
    timestamp: () => `${name}T03:00:00Z`,
    interrupt: new AbortController().signal,
    onStart: () => {},
    onLine: (line) => appendToResultsLog(folder.log, line),
  });
  const suiteRun = folder.conclude(name, SHARD, quarantine);
  return { suiteRun, jobs, code: suiteRun.objections[0]?.exitCode ?? 0 };
}
