import type { Workload, WorkloadOptions } from "../../workloads/registry.ts";
import { broadcastSession } from "../client/broadcast-session.ts";
import type { Session } from "../client/client.ts";
import { notifyingOnClose } from "../client/notify-on-close.ts";
import { retryingSession } from "../client/retrying-session.ts";
import type { ClusterSetup, Driver, RunPhase } from "../cluster/driver.ts";
import { bothMessageObservers, type MessageObserver } from "../cluster/message-observer.ts";
import { longestGracePeriodMs } from "../cluster/server/supervisor.ts";
import { HarnessError, UsageError } from "../core/errors.ts";
import type { History } from "../core/history/history.ts";
import type { Op } from "../core/history/op.ts";
import type { Trace } from "../core/history/trace.ts";
import { NEMESIS, type Process, type ProcessId } from "../core/ids.ts";
import { burstSizeOf, DEFAULT_TRANSACTION_SHAPE, type Plan } from "../core/plans/plan.ts";
import { deriveSeed } from "../core/random.ts";
import { createRealClock } from "../core/time/real-clock.ts";
import { HistoryWriter } from "../history/histories.ts";
import { RecentWrites } from "../nemesis/scheduler/recent-writes.ts";
import { traitsOf } from "../system/node-traits.ts";
import type { Telemetry } from "../telemetry/telemetry.ts";
import type { Case } from "./case.ts";
import { ClientErrorWatch } from "./client-errors.ts";
import type { RunFolder } from "./folder/run-folder.ts";
import { LateResponses } from "./late-responses.ts";
import { logsOf } from "./logs/file-feed.ts";
import { LogWatch } from "./logs/log-watch.ts";
import { matchingResponsesNeeded } from "./matching-responses.ts";
import { guardMemory } from "./memory-guard.ts";
import { MessageRecorder } from "./message-recorder.ts";
import { activityOf, triggersOf } from "./run-schedule.ts";
import type { Journal } from "./runner/journal.ts";
import type { LivenessOptions } from "./runner/liveness.ts";
import { runPlan } from "./runner/run.ts";
import type { RunOptions } from "./runner/run-options.ts";
import { templateRunOf } from "./template/template-run.ts";
import { votersOf } from "./voters.ts";

/** A client that follows redirects makes several calls for one operation. */
const CALLS_PER_OP = 4;
const WAITING_CLIENT_EVERY = 4;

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
  readonly telemetry?: Telemetry | null | undefined;
}

export interface Observers
  extends Pick<
    RunOptions,
    "interrupt" | "memoryShort" | "sink" | "onJournal" | "onPhase" | "log" | "realtime"
  > {
  /** The run folder, which has the logs of real nodes. Default: the run writes no files. */
  readonly folder?: RunFolder;
  /** Called with the ID of the session that the client of `process` uses. */
  readonly onSession?: (process: ProcessId, session: string) => void;
  /** Returns the trace context to attach to this client's requests to a server. Default: none. */
  readonly traceparentOf?: Telemetry["traceparentOf"] | undefined;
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
function recorderFor({ plan, system }: Case): MessageRecorder | null {
  const { isOpaque, services } = traitsOf(system);
  if (plan.driver !== "local" || isOpaque) return null;
  return new MessageRecorder({
    clock: createRealClock(),
    nodes: plan.nodes,
    services,
  });
}

async function record(
  options: ExecuteOptions,
  writer: HistoryWriter,
): Promise<Pick<Execution, "history" | "messages">> {
  const { driver, folder, interrupt, messageObserver, onPhase, log, telemetry, testCase } = options;
  const local = recorderFor(testCase);
  const observer = messageObserver && local ? bothMessageObservers(messageObserver, local) : local;
  const stage = driver.stage(testCase, folder, observer ?? messageObserver);
  const recorder = local ?? stage.recordMessages?.();
  const memory = guardMemory(testCase);
  const clientErrors = new ClientErrorWatch(log);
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
    onSession: (process, session) => local?.onSession(process, session),
  });
  return { history, messages: recorder?.trace() ?? null };
}

/** Runs a plan on a cluster that has been set up for it. @throws as `runPlan`. */
export function runOnCluster(
  testCase: Case,
  stage: ClusterSetup,
  { folder, onJournal, onSession, traceparentOf, ...given }: Observers,
): Promise<History> {
  const { clock, cluster, watch } = stage;
  const { plan, system, workload } = testCase;
  const traits = traitsOf(system);
  const clientNodes = traits.clientNodes(plan.nodes);
  const logs = logsOf(testCase, stage, folder);
  const triggers = triggersOf(testCase, stage, logs);
  const observers = { ...given, ...stage.bridge?.(given) };
  let journal: Journal;
  const workloadOptions: WorkloadOptions = {
    ...workloadOptionsOf({ ...plan, nodes: clientNodes }),
    clientMethods: traits.clientMethods,
    run: {
      clock,
      interrupt: observers.interrupt,
      isSimulated: cluster.driver === "sim",
      log: observers.log,
      history: () => journal.history(),
      effectsAt: (role) => stage.mocks?.effectsAt(role),
    },
  };
  const logWatch = new LogWatch(logs, clock, testCase, folder, stage.onSdkOutput);
  const writes = cluster.driver === "sim" ? null : new RecentWrites(clock);
  const late = new LateResponses((note) => journal.note(note));
  const history = stage.play(() =>
    runPlan({
      clock,
      cluster,
      watch,
      seed: deriveSeed(plan.seed, "threads"),
      concurrency: plan.concurrency,
      ...activityOf(testCase, stage, workloadOptions, given.log, { triggers, writes }),
      clientNodes,
      recover: stage.recover,
      openClient: async (process, node) => {
        const opened = sessionFor(process, testCase, stage);
        const session = traits.isOpaque
          ? withContext(late.watch(opened, process), workload.name, () => traceparentOf?.(process))
          : opened;
        if (process !== NEMESIS) onSession?.(process, session.id);
        return workload.openClient(session, node, workloadOptions);
      },
      audit: plan.audit,
      ...(traits.isOpaque && {
        openSession: () =>
          withContext(notifyingOnClose(cluster.openSession()), workload.name, () => undefined),
      }),
      liveness: livenessOf(testCase, (client, attempt) =>
        requiredOperationsOf(workload)(client, workloadOptions, attempt),
      ),
      opTimeoutMs: CALLS_PER_OP * plan.callTimeoutMs,
      waitingOperations: workload.waitingOperations,
      onJournal(opened) {
        journal = opened;
        onJournal?.(opened);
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
        writes?.onOp(op);
        late.onOp(op);
        observers.sink(op);
      },
      logWatch,
      programs: templateRunOf(testCase, stage, observers, logWatch, () => journal, folder),
      onPhase(phase) {
        if (phase === "faults") triggers?.begin();
        else if (phase !== "starting") triggers?.stop();
        observers.onPhase(phase);
      },
    }),
  );
  return history.finally(() => logWatch.save());
}

/**
 * Opens a client session that retries requests if the plan says so; the system must then deduplicate them. With fault
 * scenarios, every fourth client waits for its first response instead, because a deposed leader may send a late, wrong
 * one. All clients then also resend some requests that already got a response.
 */
function sessionFor(process: Process, testCase: Case, { clock, cluster }: ClusterSetup): Session {
  const { nodes, requestCopies: copies = 1, scenes: usesScenarios = false } = testCase.plan;
  const isServer = traitsOf(testCase.system).isOpaque;
  const opened = isServer ? notifyingOnClose(cluster.openSession()) : cluster.openSession();
  const wanted = process === NEMESIS ? null : matchingResponsesNeeded(testCase);
  const session = wanted === null ? opened : broadcastSession(opened, { nodes, wanted });
  const waitsForResponse =
    usesScenarios && process !== NEMESIS && process % WAITING_CLIENT_EVERY === 0;
  if (copies === 1) return session;
  return retryingSession(session, {
    clock,
    nodes,
    copies: waitsForResponse ? 1 : copies,
    repeats: usesScenarios,
  });
}

/** Adds the workload's name and the current operation's trace context to each request. */
function withContext(
  session: Session,
  workload: string,
  traceparent: () => string | undefined,
): Session {
  return {
    id: session.id,
    call(node, body, timeoutMs, id) {
      const value = traceparent();
      const carrying = { ...body, workload, ...(value !== undefined && { traceparent: value }) };
      return session.call(node, carrying, timeoutMs, id);
    },
    close: () => session.close(),
  };
}

function livenessOf(
  { plan, system }: Case,
  requirements: LivenessOptions["requirements"],
): LivenessOptions | null {
  const { livenessMs: budgetMs } = plan;
  if (budgetMs === 0) return null;
  const quorumsIn = plan.faults.includes("membership")
    ? traitsOf(system).administration?.quorumsIn
    : undefined;
  const voters = votersOf({ plan, system });
  return {
    seed: deriveSeed(plan.seed, "liveness"),
    budgetMs,
    voters,
    needed: system.neededToServe?.(voters.length, plan.settings),
    requirements,
    quorumsIn,
  };
}

function workloadOptionsOf(plan: Plan): WorkloadOptions {
  const { nodes, concurrency, keyCount, valueCount, callTimeoutMs, settings } = plan;
  const { readers = false, scenes: usesScenarios = false, topology } = plan;
  const { transactions = DEFAULT_TRANSACTION_SHAPE } = plan;
  const seed = deriveSeed(plan.seed, "workload");
  return {
    seed,
    nodes,
    concurrency,
    keyCount,
    valueCount,
    callTimeoutMs,
    settings,
    readers,
    burstSize: burstSizeOf(plan),
    turns: usesScenarios,
    nodesStayAway: plan.livenessMs > 0,
    transactions,
    ...(topology === undefined ? {} : { topology }),
  };
}

function requiredOperationsOf(workload: Workload): NonNullable<Workload["requiredOperations"]> {
  const required = workload.requiredOperations;
  if (required !== undefined) return required.bind(workload);
  throw new UsageError(`The workload ${workload.name} has no requiredOperations`, {
    hint: "Add requiredOperations: () => [...], with operations that must succeed after recovery.",
  });
}
