import { resolve } from "node:path";
import type { Driver } from "../cluster/driver.ts";
import { UsageError } from "../core/errors.ts";
import type { History } from "../core/history/history.ts";
import { hasRealPrograms } from "../core/plans/plan.ts";
import { openDriver } from "../drivers/drivers.ts";
import { planVersionsOf, withVersions } from "../drivers/planning.ts";
import type { RunData } from "../report/run-data.ts";
import type { Case } from "../run/case.ts";
import { withFirstEpisodes } from "../run/early-end.ts";
import { execute } from "../run/execute.ts";
import { finish, type Recorded } from "../run/finish.ts";
import {
  createRunFolder,
  openRunFolder,
  type RunFolder,
  writePlan,
} from "../run/folder/run-folder.ts";
import { assertCanLogMessages, logMessages } from "../run/log-messages.ts";
import { followStderr } from "../run/logs/follow-files.ts";
import { openTelemetry } from "../run/open-telemetry.ts";
import { ALL_CAPABILITIES, planOf } from "../run/plan/plan.ts";
import type { RunFlags } from "../run/plan/run-request.ts";
import { serverNotes } from "../run/server-notes.ts";
import { plantedBugDetection } from "./detection/planted-bugs.ts";
import { afterControlRun } from "./independent-seeds/control-run.ts";
import { assertDeterministic } from "./independent-seeds/determinism.ts";
import { simulate, traceWithSources } from "./simulate.ts";
import { caseFor, type Subject } from "./subject.ts";

const NOT_REPEATED =
  "A replay differed from this run, so the report has no event numbers and no stacks. Use --check-determinism to find the first difference.";

/** The driver of a series of runs with the same options. */
export interface Runs {
  readonly driver: Driver;
  /** Plans the run of a seed. With `checkDeterminism`, simulates it twice first. */
  caseAt(seed: number): Promise<Case>;
}

/**
 * @param commandFor the command that repeats a seed. Default: a `faultline run` command.
 * @throws UsageError for invalid options, before anything starts; HarnessError if the driver is unavailable.
 */
export async function openRuns(
  flags: RunFlags,
  subject: Subject,
  printStatus: (message: string) => void,
  commandFor?: (seed: number) => string,
): Promise<Runs> {
  const { system, workload } = subject;
  assertCanLogMessages(flags);
  const { driver: on } = planOf(flags, 0, new Date(), ALL_CAPABILITIES, system, workload);
  if (flags.dryRun && on !== "kubernetes")
    throw new UsageError("--dry-run applies only to runs on Kubernetes", {
      hint: "Add --on kubernetes and --context, or remove the flag.",
    });
  const driver = await openDriver(system, { ...flags, printStatus });
  return {
    driver,
    async caseAt(seed) {
      const planned = planOf(flags, seed, new Date(), driver.capabilities, system, workload);
      const plan = commandFor ? { ...planned, reproduce: commandFor(seed) } : planned;
      if (flags.checkDeterminism) printStatus(await assertDeterministic(plan, simulate, subject));
      return caseFor(plan, subject);
    },
  };
}

type Execution = Parameters<typeof execute>[0];

/** Where the output of a run goes. */
export interface RunObservers
  extends Pick<Execution, "interrupt" | "log">,
    Partial<Pick<Execution, "earlyEnd" | "inspection" | "onOp">> {
  readonly onPhase?: (phase: Parameters<Execution["onPhase"]>[0] | "checking") => void;
  /** Called when the cluster has stopped, before the history is checked. */
  readonly onRecorded?: (history: History, folder: RunFolder) => void;
  /** Whether a simulated failure goes without the replay that records its details. */
  readonly skipsDetails?: boolean;
  /** Receives the logs that the flags ask for. Default: `log`. */
  readonly show?: (line: string) => void;
}

/** Executes a planned run on its driver, checks the history, and writes the run folder. */
export async function runCase(
  planned: Case,
  driver: Driver,
  flags: Pick<RunFlags, "out"> & Partial<RunFlags>,
  observers: RunObservers,
): Promise<{ readonly data: RunData; readonly folder: RunFolder }> {
  const { interrupt, log, onOp = () => {}, onPhase = () => {}, show = log } = observers;
  const { plan, system } = planned;
  if (system.experimental) log(`${system.name} is experimental: ${system.experimental}.`);
  const telemetry = flags.telemetry ? await openTelemetry(plan) : null;
  if (telemetry) log(`Trace ${telemetry.traceId}`);
  const folder = createRunFolder(flags.out, plan);
  const unfollow = flags.logStderr ? followStderr(folder.nodesPath, plan.nodes, show) : null;
  const messageLog = logMessages(flags, process.stderr, show);
  let testCase = planned;
  let isReady = false;
  const onReady = (): void => {
    isReady = true;
    if (driver.versions) {
      testCase = {
        ...planned,
        plan: withVersions(plan, planVersionsOf(system, driver.versions())),
      };
      writePlan(folder, testCase.plan);
    }
    for (const note of serverNotes(testCase)) log(note);
  };
  const { history, messages, problems } = await execute({
    testCase,
    driver,
    folder,
    interrupt,
    onOp,
    onPhase(phase) {
      if (phase === "faults") onReady();
      onPhase(phase);
    },
    log,
    messageObserver: messageLog?.messageObserver,
    inspection: observers.inspection,
    earlyEnd: observers.earlyEnd,
    telemetry,
  })
    .finally(() => unfollow?.())
    .catch((thrown) => {
      // The run never started (for example, the program does not exist). Other errors leave the logs that explain them.
      if (thrown instanceof UsageError || (interrupt.aborted && !isReady)) folder.discard();
      throw thrown;
    });
  messageLog?.end();
  testCase = asItRan(testCase, folder, observers.earlyEnd?.episodeCount);
  observers.onRecorded?.(history, folder);
  onPhase("checking");
  const rates = plantedBugDetection(folder, testCase);
  // The replay of an interrupted run would go on to its time limit, and then differ.
  const withSources =
    interrupt.aborted || observers.skipsDetails ? undefined : detailedReplayOf(testCase, observers);
  const checked = await afterControlRun(testCase, history, simulate);
  const data = await finish(folder, checked, history, { problems, messages, withSources }, rates);
  const unsent = await telemetry?.end(data.verdict, history);
  if (unsent) log(`Could not send telemetry: ${unsent}`);
  return { data, folder: openRunFolder(resolve(data.runFolder ?? folder.path)) };
}

function asItRan(testCase: Case, folder: RunFolder, episodeCount: number | undefined): Case {
  if (episodeCount === undefined) return testCase;
  const plan = withFirstEpisodes(testCase.plan, episodeCount);
  writePlan(folder, plan);
  return { ...testCase, plan };
}

export function detailedReplayOf(
  testCase: Case,
  { interrupt, log }: Pick<RunObservers, "interrupt" | "log">,
): Recorded["withSources"] {
  const { plan } = testCase;
  const again = { subject: testCase, realtime: Date.now, interrupt };
  return async (hash, stuckNodes) => {
    const trace = await traceWithSources(plan, again, hash, stuckNodes);
    if (trace === null && hasRealPrograms(plan) && !interrupt.aborted) log(NOT_REPEATED);
    return trace;
  };
}
