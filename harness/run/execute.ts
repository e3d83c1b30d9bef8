import type { ClusterSetup, Driver, RunPhase } from "../cluster/driver.ts";
import { bothMessageObservers, type MessageObserver } from "../cluster/message-observer.ts";
import { longestGracePeriodMs } from "../cluster/server/supervisor.ts";
import { HarnessError } from "../core/errors.ts";
import type { History } from "../core/history/history.ts";
import type { Op } from "../core/history/op.ts";
import type { Inspection, Trace } from "../core/history/trace.ts";
import { deriveSeed } from "../core/random.ts";
import type { Clock } from "../core/time/clock.ts";
import { HistoryWriter } from "../history/histories.ts";
import { traitsOf } from "../system/node-traits.ts";
import type { Telemetry } from "../telemetry/telemetry.ts";
import type { Case } from "./case.ts";
import { ClientErrorWatch } from "./client-errors.ts";
import type { EarlyEnd } from "./early-end.ts";
import { faultEventsOf } from "./fault-events.ts";
import type { RunFolder } from "./folder/run-folder.ts";
import { logsOf } from "./logs/file-feed.ts";
import { LogWatch } from "./logs/log-watch.ts";
import { guardMemory } from "./memory-guard.ts";
import { MessageRecorder } from "./message-recorder.ts";
import { clientsOf, type SessionObservers } from "./run-clients.ts";
import { activityOf } from "./run-schedule.ts";
import type { Journal } from "./runner/journal.ts";
import { runPlan } from "./runner/run.ts";
import type { RunOptions } from "./runner/run-options.ts";
import { RecoveryGate } from "./stuck/recovery-gate.ts";
import { templateRunOf } from "./template/template-run.ts";

export interface ExecuteOptions {
  readonly testCase: Case;
  readonly driver: Driver;
  readonly folder: RunFolder;
  readonly interrupt: AbortSignal;
  readonly onOp: (op: Op) => void;
  readonly onPhase: (phase: RunPhase) => void;
  readonly log: (message: string) => void;
  /** Passed to `Driver.stage`. */
  readonly messageObserver?: MessageObserver | undefined;
  /** Records the trace of a simulated run in detail, so that a failure needs no second run for it. */
  readonly inspection?: Inspection | undefined;
  readonly earlyEnd?: EarlyEnd | undefined;
  readonly telemetry?: Telemetry | null | undefined;
}

export interface Observers
  extends SessionObservers,
    Pick<ExecuteOptions, "earlyEnd">,
    Pick<
      RunOptions,
      | "interrupt"
      | "memoryShort"
      | "sink"
      | "onJournal"
      | "onPhase"
      | "log"
      | "realtime"
      | "isNewCluster"
    > {
  /** The run folder, which has the logs of real nodes. Default: the run writes no files. */
  readonly folder?: RunFolder;
}

export interface Execution {
  readonly history: History;
  /** Errors from writing the history file. The in-memory history is complete regardless. */
  readonly problems: readonly string[];
  /** The messages and their causes. Null if messages were not routed through this process. */
  readonly messages: Trace | null;
}

/**
 * Runs a plan on its driver and records the history in the run folder.
 * @throws as `runPlan`, and HarnessError if the folder is removed during the run. It holds the nodes' data, so their
 * responses would prove nothing after that.
 */
export async function execute(options: ExecuteOptions): Promise<Execution> {
  const { folder } = options;
  const removal = new AbortController();
  const writer = new HistoryWriter(folder.file("history.jsonl"), () => removal.abort());
  const interrupt = AbortSignal.any([options.interrupt, removal.signal]);
  try {
    const { history, messages } = await record({ ...options, interrupt }, writer);
    writer.close();
    if (removal.signal.aborted) throw removed(folder);
    const problems = writer.problem === null ? [] : [writer.problem];
    return { history, problems, messages };
  } finally {
    writer.close();
  }
}

function removed({ path }: RunFolder): HarnessError {
  return new HarnessError(`${path} was removed during the run, so its results are lost`, {
    hint: "Run again with --out set to a folder that is not cleaned up automatically.",
  });
}

/** Returns null unless messages pass through this process. Servers talk to each other directly. */
function recorderFor({ plan, system }: Case, now: Clock["now"]): MessageRecorder | null {
  const { binary, isOpaque, services } = traitsOf(system);
  if ((plan.driver !== "local" && binary === null) || isOpaque) return null;
  return new MessageRecorder({ clock: { now }, nodes: plan.nodes, services });
}

async function record(
  options: ExecuteOptions,
  writer: HistoryWriter,
): Promise<Pick<Execution, "history" | "messages">> {
  const { driver, folder, interrupt, messageObserver, onPhase, log, telemetry, testCase } = options;
  const local = recorderFor(testCase, () => stage.clock.now());
  const observer = messageObserver && local ? bothMessageObservers(messageObserver, local) : local;
  const stage: ClusterSetup = driver.stage(testCase, folder, observer ?? messageObserver);
  const recorder = local ?? stage.recordMessages?.(options.inspection);
  const memory = guardMemory(testCase);
  const clientErrors = new ClientErrorWatch(log);
  if (stage.clientPrograms)
    stage.clientPrograms.onProblem = (text) =>
      clientErrors.report(text, "The history so far is kept.");
  const sink = (op: Op): void => {
    writer.append(op);
    recorder?.onOp(op);
    telemetry?.onOp(op);
    options.onOp(op);
    memory.onOp(op);
  };
  const history = await runOnCluster(testCase, stage, {
    folder,
    interrupt: AbortSignal.any([interrupt, memory.exhausted, clientErrors.signal]),
    memoryShort: memory.short,
    earlyEnd: options.earlyEnd,
    sink,
    onJournal(journal) {
      // The simulator catches the errors of its processes.
      if (testCase.plan.driver !== "sim") clientErrors.begin(journal);
    },
    onPhase(phase) {
      if (phase === "stopping") clientErrors.end(folder, testCase.plan.nodes);
      onPhase(phase);
    },
    log,
    traceparentOf: telemetry?.traceparentOf,
    realtime: Date.now,
    isNewCluster: !traitsOf(testCase.system).server?.existing,
    onSession: (process, session) => local?.onSession(process, session),
  });
  return { history, messages: recorder?.trace() ?? null };
}

/** Runs a plan on a cluster that has been set up for it. @throws as `runPlan`. */
export function runOnCluster(
  testCase: Case,
  stage: ClusterSetup,
  { earlyEnd, folder, onJournal, onSession, traceparentOf, ...given }: Observers,
): Promise<History> {
  const { clock, cluster, watch } = stage;
  const { plan, system, workload } = testCase;
  const traits = traitsOf(system);
  const logs = logsOf(testCase, stage, folder);
  const events = { ...faultEventsOf(testCase, stage, logs), isOverAfter: earlyEnd?.isOverAfter };
  const observers = { ...given, ...stage.bridge?.(given) };
  let journal: Journal;
  const clients = clientsOf(
    testCase,
    stage,
    {
      ...observers,
      onSession,
      traceparentOf,
      onCall: (process, node) => gate.onCall(process, node),
    },
    () => journal,
    events.volleys,
  );
  const access = { ...observers, ...clients.runOptions, clock, cluster, journal: () => journal };
  const gate: RecoveryGate = new RecoveryGate(testCase, access);
  const logWatch = new LogWatch(logs, clock, testCase, folder, stage.onSdkOutput);
  const history = stage.play(() =>
    runPlan({
      clock,
      cluster,
      watch,
      seed: deriveSeed(plan.seed, "threads"),
      concurrency: plan.concurrency,
      ...activityOf(testCase, stage, clients.workloadOptions, given.log, { ...events, gate }),
      gate: gate.isStrict ? gate : null,
      ...clients.runOptions,
      recover: stage.recover,
      onJournal(opened) {
        journal = opened;
        onJournal?.(opened);
        earlyEnd?.watch(cluster, () => opened.history());
        const { idOf, source } = workload.effects ?? {};
        stage.mocks?.observe({
          record: (note) => opened.note(note),
          taskOf: (role, request) => (role === source ? idOf?.(request) : undefined),
        });
      },
      startMs: traits.startMs,
      stopMs: traits.server ? longestGracePeriodMs(traits.server) : 0,
      ...observers,
      sink(op) {
        for (const it of [events.writes, clients, gate, earlyEnd]) it?.onOp(op);
        observers.sink(op);
      },
      logWatch,
      programs: templateRunOf(testCase, stage, observers, logWatch, () => journal, folder),
      onPhase(phase) {
        for (const watcher of [events.triggers, events.leaders])
          if (phase === "faults") watcher?.begin((note) => journal.note(note));
          else if (phase !== "starting") watcher?.stop();
        observers.onPhase(phase);
      },
    }),
  );
  return history.finally(() => logWatch.save());
}
