import { z } from "zod";
import type { Driver } from "../../cluster/driver.ts";
import { FaultlineError, messageOf, SpinError } from "../../core/errors.ts";
import { harnessNotes } from "../../core/history/notes.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { overridden } from "../../core/values/overridden.ts";
import { openDriver } from "../../drivers/drivers.ts";
import { readHistory } from "../../history/histories.ts";
import type { RunData } from "../../report/run-data.ts";
import { EarlyEnd } from "../../run/early-end.ts";
import { finish } from "../../run/finish.ts";
import { openRunFolder, readPlan, runPath } from "../../run/folder/run-folder.ts";
import { traitsOf } from "../../system/node-traits.ts";
import {
  type CoveredSites,
  coveredSitesSchema,
  withCoverage,
} from "../code-coverage/covered-sites.ts";
import { excessLoad } from "../detection/quiet-machine.ts";
import { runCase } from "../run-case.ts";
import { lostRun, runSummarySchema } from "../run-summary.ts";
import { caseFor, type Subject } from "../subject.ts";
import { explainRun } from "./findings/explain-run.ts";
import { failureSchema, failuresOf } from "./findings/failures.ts";
import { NOTHING_OBSERVED, type Observation, observationSchema, observe } from "./observe.ts";
import { summaryOf } from "./summary.ts";

/** One run of a cluster's hunt, as data that another process can execute. */
export interface ClusterJob {
  readonly plan: Plan;
  readonly out: string;
  /** Whether a worker may prune the run's folder. */
  readonly prune?: boolean | undefined;
  /** The code sites that earlier runs have covered. Default: the run collects no coverage. */
  readonly covered?: CoveredSites | undefined;
  /** Default: the run executes its whole plan. */
  readonly endsAtFailure?: boolean | undefined;
  /** If true, the plan has its run in `out` already, and is replayed only for the details of that run's report. */
  readonly explains?: boolean | undefined;
  readonly context?: string | undefined;
  readonly registry?: string | undefined;
}

export const clusterRunSchema = z.object({
  summary: runSummarySchema,
  observation: observationSchema,
  failures: z.array(failureSchema).readonly(),
  /** Relative to the working directory. Null if the cluster did not start, or if the folder stayed on a worker. */
  folder: z.string().nullable(),
  failedWorkload: z.string().optional(),
  ops: z.object({ ok: z.number(), info: z.number() }).optional(),
  covered: coveredSitesSchema.optional(),
  /** Set if the run ended before its last episode. */
  episodeCount: z.int().optional(),
  /** What the replay for details has to tell the user. */
  remarks: z.array(z.string()).readonly().optional(),
  wasInterrupted: z.boolean().optional(),
  /** Whether an error outside the system spoiled the run, such as a broken client or a full disk. */
  hasProblems: z.boolean().optional(),
  /** The fault that Faultline could not inject or undo, with the error. */
  ownFailure: z.string().optional(),
  /** Whether a simulated thread spun before any violation. `error` says where. */
  isSkipped: z.boolean().optional(),
  /** Why the cluster did not start. */
  error: z
    .object({ exitCode: z.number(), message: z.string(), hint: z.string().optional() })
    .optional(),
});
export type ClusterRun = Readonly<z.infer<typeof clusterRunSchema>>;

export interface ClusterObservers {
  readonly interrupt: AbortSignal;
  /** The cluster has stopped, so the next one can start while this run is checked. A runner need not call this. */
  readonly onStopped?: (observation: Observation) => void;
}

/** Executes a job. Rejects only if the whole hunt must end. */
export type ClusterRunner = (job: ClusterJob, observers: ClusterObservers) => Promise<ClusterRun>;

/** Starts the cluster, runs the plan, checks it and writes its folder, all in this process. Never rejects. */
export async function runClusterJob(
  job: ClusterJob,
  subject: Subject,
  { interrupt, onStopped }: ClusterObservers,
): Promise<ClusterRun> {
  const { plan } = job;
  let observation = NOTHING_OBSERVED;
  const remarks: string[] = [];
  if (job.explains)
    return explainRun(runPath(job.out, plan), subject, interrupt, (it) => remarks.push(it)).then(
      (data) => ({ ...checkedRun(data, observation), remarks }),
      unfinishedRun,
    );
  try {
    const cluster = { on: plan.driver, settings: plan.settings };
    const opened = await openDriver(subject.system, { ...job, ...cluster, printStatus() {} });
    // Only new processes and containers can be removed at any moment of their start.
    const isRemovable =
      (plan.driver === "local" || plan.driver === "docker") &&
      !traitsOf(subject.system).server?.existing;
    const driver = isRemovable ? withInterruptibleStart(opened, interrupt) : opened;
    const testCase = caseFor(plan, subject);
    const earlyEnd = job.endsAtFailure ? new EarlyEnd(testCase) : undefined;
    const { covered, data } = await withCoverage(job.covered, () =>
      runCase(testCase, driver, job, {
        earlyEnd,
        interrupt,
        log() {},
        skipsDetails: true,
        onRecorded(history, recordedIn) {
          observation = observe(history, recordedIn, plan);
          onStopped?.(observation);
        },
      }),
    );
    return { ...checkedRun(data, observation), covered, episodeCount: earlyEnd?.episodeCount };
  } catch (thrown) {
    const run = await checkRemains(job, subject, thrown);
    if (!(thrown instanceof SpinError) || run.summary.valid === false) return run;
    return { ...unfinishedRun(thrown), folder: run.folder, isSkipped: true };
  }
}

/** Checks what a run had recorded when an error or the death of its process ended it. Never rejects. */
export async function checkRemains(
  { out, plan }: ClusterJob,
  subject: Subject,
  cause: unknown,
): Promise<ClusterRun> {
  const folder = openRunFolder(runPath(out, plan));
  const unfinished = unfinishedRun(cause);
  try {
    const history = await readHistory(folder.file("history.jsonl"), {
      format: "jsonl",
      keyIn: "field",
    });
    if (history.lineCount === 0) return unfinished;
    const problems = [messageOf(cause)];
    const observation = observe(history, folder, plan);
    const data = await finish(folder, caseFor(readPlan(folder), subject), history, { problems });
    const run = checkedRun(data, observation);
    // The system had no chance to recover.
    return { ...run, failures: run.failures.filter((it) => it.isViolation) };
  } catch {
    return unfinished;
  }
}

function checkedRun(data: RunData, observation: Observation): ClusterRun {
  const { history, runFolder = null, verdict } = data;
  const isSimulated = data.plan?.driver === "sim";
  const simulated = isSimulated && {
    hash: harnessNotes(history).find((it) => it.note === "finished")?.hash ?? null,
    virtualMs: Math.round(history.endNs / NS_PER_MS),
  };
  // The machine's load cannot distort virtual time.
  const load = isSimulated ? null : excessLoad();
  return {
    summary: { ...summaryOf(verdict, observation.faults.length, load), ...simulated },
    observation,
    failures: failuresOf(data),
    wasInterrupted: verdict.interrupted,
    hasProblems: verdict.problems.length > 0,
    ownFailure: verdict.checkers.faultline?.reason,
    ops: verdict.ops.total,
    folder: runFolder,
    failedWorkload: data.plan?.failedWorkload,
  };
}

/** When a run fails, the next cluster is already starting, which can take a minute. */
function withInterruptibleStart(driver: Driver, interrupt: AbortSignal): Driver {
  return {
    ...driver,
    stage(...parts) {
      const setup = driver.stage(...parts);
      // The run stops the cluster again, and reports any error.
      const stop = () => setup.cluster.stop().catch(() => {});
      const start = async (): Promise<void> => {
        interrupt.throwIfAborted();
        interrupt.addEventListener("abort", stop);
        await setup.cluster.start().finally(() => interrupt.removeEventListener("abort", stop));
      };
      return { ...setup, cluster: overridden(setup.cluster, { start }) };
    },
  };
}

export function unfinishedRun(thrown: unknown): ClusterRun {
  const message = messageOf(thrown);
  const { exitCode = 255, hint } = thrown instanceof FaultlineError ? thrown : {};
  const error = { exitCode, message, hint };
  return {
    summary: lostRun(message),
    observation: NOTHING_OBSERVED,
    failures: [],
    folder: null,
    error,
  };
}
