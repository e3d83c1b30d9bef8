import { cpus } from "node:os";
import { UsageError } from "../../core/errors.ts";
import { readResultsLog } from "../../core/suites/results-log.ts";
import { orderOf, shardOf } from "../../suite/order.ts";
import { SuiteFolder, type SuiteRunPlan } from "../../suite/suite-folder.ts";
import { compareRunNames, nextRunName } from "../../suite/suite-run-names.ts";
import type { Suite } from "../../system/config.ts";
import { loadConfig, suiteNamed } from "../../system/load-config.ts";
import type { SuiteFlags } from "./suite-flags.ts";
import { validatedJobs } from "./validated-jobs.ts";

export interface PreparedSuiteRun {
  readonly suite: Suite;
  readonly folder: SuiteFolder;
  readonly plan: SuiteRunPlan;
  /** Whether this continues an interrupted suite run. */
  readonly isResumed: boolean;
  readonly budgetMs: number;
  readonly jobs: number;
}

/** A suite run that started longer ago than this is not resumed. A new one starts instead. */
const RESUME_WITHIN_MS = 12 * 3_600_000;
const MAX_QUEUED_JOBS = 64;

/**
 * Plans the work: the rest of an interrupted suite run, or a new suite run. Writes nothing to disk.
 * @throws UsageError if the configuration is invalid or the named suite run has already finished.
 */
export async function prepareSuiteRun(flags: SuiteFlags, now: Date): Promise<PreparedSuiteRun> {
  const config = await loadConfig(flags.config);
  const suite = suiteNamed(config, flags.name);
  const suiteJobs = validatedJobs(suite, config.systems);
  const folder = new SuiteFolder(flags.out, flags.name);
  const budgetMs = 1_000 * (flags.budget ?? suite.budget);
  const jobs = flags.jobs ?? parallelismOf(flags, suite);
  const open = openRun(folder, flags, now);
  if (open) return { suite, folder, plan: open, isResumed: true, budgetMs, jobs };
  const { shard } = flags;
  const runName = flags.runName ?? newRunName(folder, flags, now);
  const tasks = shardOf(orderOf(suiteJobs, readResultsLog(folder.log), runName), shard);
  const plan = { suite: flags.name, runName, shard, tasks, startedAt: now.toISOString() };
  return { suite, folder, plan: { schema: 1, ...plan }, isResumed: false, budgetMs, jobs };
}

/** With BullMQ, workers limit their own concurrency. The queue only needs enough jobs to keep them busy. */
function parallelismOf({ engine }: SuiteFlags, { jobs }: Suite): number {
  if (engine === "bullmq") return MAX_QUEUED_JOBS;
  return jobs ?? Math.max(1, Math.floor(cpus().length / 2));
}

/** Returns the plan of the suite run that this shard has started but not finished. */
function openRun(
  folder: SuiteFolder,
  { runName, shard }: SuiteFlags,
  now: Date,
): SuiteRunPlan | null {
  if (runName !== undefined) {
    if (!folder.isFinished(runName, shard)) return folder.plan(runName, shard);
    throw new UsageError(`The suite run ${runName} has already finished`, {
      hint: "Omit --run-name to start a new suite run.",
    });
  }
  const started = folder.runNames().filter((each) => folder.plan(each, shard) !== null);
  const last = started.toSorted(compareRunNames).at(-1);
  if (last === undefined || folder.isFinished(last, shard)) return null;
  const plan = folder.plan(last, shard);
  const isRecent = plan && now.getTime() - Date.parse(plan.startedAt) < RESUME_WITHIN_MS;
  return isRecent ? plan : null;
}

/** Names a new suite run: today's date, with a sequence number if this shard has already used that name. */
function newRunName(folder: SuiteFolder, { shard }: SuiteFlags, now: Date): string {
  let runName = now.toISOString().slice(0, "2026-11-20".length);
  while (folder.plan(runName, shard) !== null) runName = nextRunName(runName);
  return runName;
}
