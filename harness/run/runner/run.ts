import type { Cluster, MessageCounts } from "../../cluster/cluster.ts";
import { messageOf } from "../../core/errors.ts";
import { largerHeapHint } from "../../core/heap.ts";
import type { History } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { NEMESIS, type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Overload } from "../../core/plans/overload.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Seed } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import { blockedSpans } from "../../core/verdicts/blocking.ts";
import type { Generator, ThreadId } from "../../generator/generator.ts";
import {
  any,
  concat,
  limit,
  nemesis,
  nothing,
  onLane,
  onThreads,
  timeLimit,
} from "../../generator/index.ts";
import type { Nemesis, NemesisPackage } from "../../nemesis/package.ts";
import { awaitConnections, outstandingTypes, untilRecovered } from "./await-recovery.ts";
import { patiently } from "./final-reads.ts";
import { Interpreter } from "./interpreter.ts";
import { Journal } from "./journal.ts";
import { type LivenessOptions, requireProgress } from "./liveness.ts";
import { holdOutage } from "./long-outage.ts";
import { hasServedSinceFaults, resumable } from "./operator-recovery.ts";
import { type RecoveryOptions, requireRecovery, type WaitingPhase } from "./require-recovery.ts";
import { RunClock } from "./run-clock.ts";
import { until } from "./until.ts";
import type { LogObserver, LogsRead, Watch } from "./watch.ts";
import {
  createClientWorker,
  createNemesisWorker,
  type OpenClient,
  type Worker,
} from "./workers.ts";

export const RUN_PHASES = [
  "starting",
  "faults",
  "healing",
  "liveness",
  "final",
  "stopping",
] as const;
export type RunPhase = (typeof RUN_PHASES)[number];

export interface RunOptions {
  readonly clock: Clock;
  /** Decides which free client gets each operation. The generators have their own seeds. */
  readonly seed: Seed;
  readonly cluster: Cluster;
  readonly concurrency: number;
  /** The nodes that clients connect to. Default: all nodes. */
  readonly clientNodes?: readonly NodeId[];
  /** Called after healing; see `ClusterSetup.recover`. If it acts, the clients run for another recovery period. */
  readonly recover?: ((hasServed: boolean) => Promise<string | null>) | undefined;
  readonly openClient: OpenClient;
  /** The client operations for the main phase, already rate-limited. */
  readonly generator: Generator;
  /** The overload that `generator` applies, which the history records. Default: none. */
  readonly overload?: Overload | undefined;
  /** The final client operations, which run after all faults are healed. They may depend on the history so far. */
  readonly finalGenerator: Generator | ((history: History) => Generator | null) | null;
  /** The final operations end when none has succeeded for this long. Default: {@link FINAL_TIMEOUT_MS}. */
  readonly finalTimeoutMs?: number | undefined;
  /** How long a started node may take to be ready. Extends the heal and final timeouts. Default: 0. */
  readonly startMs?: number | undefined;
  readonly nemeses: readonly NemesisPackage[];
  /** The scenario scheduler, which drives all packages that have no generator. It also sees client events. */
  readonly scheduler?: Generator | null;
  readonly timeLimitMs: number;
  /** The time added to `timeLimitMs` so far, as for a failover. Default: the limit counts from the first operation. */
  readonly extensionMs?: () => number;
  /** The fault-free period at the end of the time limit, in which the cluster must recover. */
  readonly recoveryMs: number;
  /** How long clients may continue after the time limit if the system has not recovered yet. Default: 0. */
  readonly recoveryWaitMs?: number;
  /**
   * If set, a liveness phase replaces healing and the final operations: a majority must make progress while the other
   * nodes stay faulty. Faults then last until the time limit and beyond.
   */
  readonly liveness?: LivenessOptions | null;
  /** Simulator only: a system that never recovers is a finding. Default: such a run is inconclusive. */
  readonly recovery?: RecoveryOptions | undefined;
  /** Simulator only: comes first, and does not count against the time limit. Default: none. */
  readonly longOutage?: Plan["longOutage"] | undefined;
  /** Checks invariants on the nodes' internal state. The first violation ends the run. */
  readonly watch?: Watch | undefined;
  /** Notes in the history what the nodes log. Default: their logs are not read. */
  readonly logWatch?: LogObserver;
  /** The timeout for each client operation. */
  readonly opTimeoutMs: number;
  /** Operation types to which that timeout does not apply. Default: none. */
  readonly waitingOperations?: readonly string[] | undefined;
  /** Called before the cluster starts. */
  readonly onJournal?: (journal: Journal) => void;
  /** Stops the workload and the faults. Active faults are healed. */
  readonly interrupt: AbortSignal;
  /** Ends the workload and the faults early. Unlike after `interrupt`, recovery and the final operations follow. */
  readonly memoryShort?: AbortSignal | undefined;
  /** Receives each history entry as it is recorded. */
  readonly sink: (op: Op) => void;
  /** The wall-clock time in milliseconds since 1970. Omitted for simulated runs. */
  readonly realtime?: (() => number) | undefined;
  readonly onPhase: (phase: RunPhase) => void;
  readonly log: (message: string) => void;
}

/** Timeouts for steps that have no other limit, so that no phase of a run can hang. */
const NEMESIS_OP_TIMEOUT_MS = 30_000;
const HEAL_TIMEOUT_MS = 45_000;
export const FINAL_TIMEOUT_MS = 10_000;
const STOP_TIMEOUT_MS = 15_000;
const AFTER_RECOVER_MS = 2_000;
/** The most operations in the recovery period of a run that is short of memory. */
const LAST_OPERATIONS = 1_000;

/**
 * Executes one run: starts the cluster, runs clients and faults until the time limit, heals, runs the final operations,
 * and stops the cluster. An error after startup becomes a note in the history, so the history is never lost.
 * @throws HarnessError or UsageError if the cluster did not start. The cluster is stopped in that case.
 */
export async function runPlan(given: RunOptions): Promise<History> {
  const clock = new RunClock(given.clock);
  const options = { ...given, clock };
  const journal = new Journal(clock, options.sink);
  options.onJournal?.(journal);
  const problem = (message: string): void => journal.note({ note: "problem", message });
  const { cluster, logWatch, watch } = options;
  cluster.onIncident((incident) => {
    journal.note({ note: "incident", ...incident });
    if (incident.kind === "infrastructure") problem(incident.message);
  });

  let messages: MessageCounts | null = null;
  let logs: LogsRead = {};
  try {
    options.onPhase("starting");
    await cluster.start();
    clock.begin();
    if (options.realtime) journal.note({ note: "began", realtimeMs: options.realtime() });
    logWatch?.begin((note) => journal.note(note));
    if (options.overload) journal.note({ note: "overload", ...options.overload });
    try {
      await drive(options, journal);
    } catch (thrown) {
      problem(`the run ended early: ${messageOf(thrown)}`);
    }
  } finally {
    logWatch?.stop();
    options.onPhase("stopping");
    messages = cluster.messageCounts();
    await withDeadline(clock, STOP_TIMEOUT_MS, cluster.stop(), () =>
      problem(`the cluster did not stop within ${STOP_TIMEOUT_MS} ms`),
    ).catch((thrown: unknown) => problem(`stopping the cluster failed: ${messageOf(thrown)}`));
    logs = logWatch?.close() ?? {};
  }
  noteBlocked(options, journal);
  const limits = cluster.limits?.().map(({ kind: _, ...limit }) => limit) ?? [];
  journal.note({
    note: "finished",
    messages,
    ...logs,
    ...(limits.length > 0 && { limits }),
    ...(watch ? { hash: watch.hash() } : {}),
  });
  return journal.history();
}

function noteBlocked({ clock, cluster }: { clock: RunClock; cluster: Cluster }, journal: Journal) {
  const notes = cluster.nodeNotes().map((note) => ({ ...note, at: clock.inRun(note.at) }));
  if (notes.length === 0) return;
  for (const span of blockedSpans(notes, journal.history()))
    journal.note({ note: "blocked", ...span, keys: [...span.keys] });
}

async function drive(options: RunOptions, journal: Journal): Promise<void> {
  const { clock, seed, interrupt, onPhase } = options;
  const workers = createWorkers(options, journal);
  const interpreter = new Interpreter({ clock, seed, journal, workers, log: options.log });
  options.watch?.onBreach((breach) => {
    for (const { nemesis } of options.nemeses) recordUnderWay(nemesis, journal);
    journal.note({ note: "invariant", ...breach });
    interpreter.halt();
  });
  const noteInterrupt = (): void => journal.note({ note: "interrupted" });
  interrupt.addEventListener("abort", noteInterrupt, { once: true });
  if (interrupt.aborted) noteInterrupt();
  try {
    onPhase("faults");
    const { cluster, memoryShort, recover, recoveryMs, recoveryWaitMs = 0 } = options;
    const mayResume = recover || recoveryWaitMs || memoryShort || cluster.settledForMs;
    const clients = mayResume ? resumable(options.generator) : null;
    const stop = memoryShort ? AbortSignal.any([interrupt, memoryShort]) : interrupt;
    const phase = phaseOf(options, journal, interpreter);
    const { extensionMs, longOutage } = options;
    if (clients && longOutage) await holdOutage(phase, longOutage, clients.resume);
    const outageMs = Math.floor(clock.now() / NS_PER_MS);
    const later = longOutage && { extensionMs: () => outageMs + (extensionMs?.() ?? 0) };
    const generator = clients?.resume() ?? options.generator;
    await interpreter.run(mainGenerator({ ...options, ...later, generator }), stop);
    if (clients && memoryShort?.aborted) await endEarly(options, journal, interpreter, clients);
    const isOver = (): boolean => interpreter.isHalted || stop.aborted || Boolean(options.liveness);
    const hasWaited = await awaitConnections(cluster, recoveryMs, { clock, isOver });
    const limits = { recoveryWaitMs: Math.max(recoveryWaitMs, hasWaited ? recoveryMs : 0) };
    if (clients) await recoverIfNeeded(options, journal, interpreter, clients);
    if (clients)
      await awaitRecovery({ ...options, ...limits }, journal, interpreter, clients.resume());
    if (!interpreter.isHalted) await end(options, journal, interpreter);
  } finally {
    interrupt.removeEventListener("abort", noteInterrupt);
    for (const worker of workers.values()) worker.close();
  }
}

/** Does what the end of the time limit would have done: heals the faults, and lets the clients show recovery. */
async function endEarly(
  options: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
  clients: ReturnType<typeof resumable>,
): Promise<void> {
  const { interrupt, liveness, log, recoveryMs } = options;
  journal.note({ note: "memory-short", hint: largerHeapHint() });
  log("Memory is running short. Stopping the run early, to check what it has recorded.");
  if (liveness || interrupt.aborted) return;
  await interpreter.run(healing(options));
  await interpreter.run(timeLimit(recoveryMs, limit(LAST_OPERATIONS, clients.resume())), interrupt);
}

function healing({ nemeses }: RunOptions): Generator {
  const healers = nemeses.map(({ name, finalGenerator }) => onLane(name, finalGenerator));
  return timeLimit(HEAL_TIMEOUT_MS, any(...healers));
}

async function recoverIfNeeded(
  { interrupt, liveness, recover, recoveryMs }: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
  clients: ReturnType<typeof resumable>,
): Promise<void> {
  if (!recover || liveness || interpreter.isHalted || interrupt.aborted) return;
  const why = await recover(hasServedSinceFaults(journal.history()));
  if (why === null) return;
  journal.note({ note: "recover-hook", why });
  // The clients' requests show whether the hook helped.
  await interpreter.run(
    timeLimit(Math.max(recoveryMs, AFTER_RECOVER_MS), clients.resume()),
    interrupt,
  );
}

async function awaitRecovery(
  { clock, interrupt, log, recoveryWaitMs: limitMs = 0 }: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
  clients: Generator,
): Promise<void> {
  if (limitMs === 0 || interpreter.isHalted || interrupt.aborted) return;
  const outstanding = outstandingTypes(journal.history());
  if (outstanding === null) return;
  if (outstanding.failing.size > 0)
    log(`Waiting up to ${limitMs / 1_000} s for the system to recover.`);
  await interpreter.run(
    untilRecovered(clients, outstanding, { limitMs, startNs: clock.now() }),
    interrupt,
  );
}

/** Records a nemesis operation that an invariant violation interrupted, because it may have caused the violation. */
function recordUnderWay(nemesis: Nemesis, journal: Journal): void {
  const begun = nemesis.underWay?.() ?? null;
  if (begun === null) return;
  const { f, record } = begun;
  journal.record({ process: NEMESIS, type: "info", f, value: { ...record } });
}

/** Runs the last phase after the workload ends: healing (after an interrupt), liveness, or the final operations. */
async function end(options: RunOptions, journal: Journal, interpreter: Interpreter): Promise<void> {
  const { interrupt, liveness = null, onPhase, recovery } = options;
  if (interrupt.aborted) {
    onPhase("healing");
    await interpreter.run(healing(options));
  } else if (liveness) {
    onPhase("liveness");
    await requireProgress({ ...phaseOf(options, journal, interpreter), liveness });
  } else if (recovery) {
    const read = (isBrief?: boolean) => readFinalState(options, journal, interpreter, isBrief);
    const hasReads = () => finalReadsOf(options, journal) !== null;
    await requireRecovery(phaseOf(options, journal, interpreter), recovery, { hasReads, read });
  } else {
    await readFinalState(options, journal, interpreter);
  }
}

function phaseOf(options: RunOptions, journal: Journal, interpreter: Interpreter): WaitingPhase {
  const { concurrency, interrupt, watch } = options;
  return {
    ...options,
    journal,
    homes: Array.from({ length: concurrency }, (_, thread) => homeOf(options, thread)),
    eventCount: () => watch?.eventCount() ?? 0,
    async drive(generator) {
      await interpreter.run(generator, interrupt);
      return !interpreter.isHalted && !interrupt.aborted;
    },
  };
}

function finalReadsOf({ finalGenerator }: RunOptions, journal: Journal): Generator | null {
  return typeof finalGenerator === "function" ? finalGenerator(journal.history()) : finalGenerator;
}

async function readFinalState(
  options: RunOptions,
  journal: Journal,
  interpreter: Interpreter,
  isBrief = false,
): Promise<void> {
  const { clock, finalTimeoutMs = FINAL_TIMEOUT_MS, startMs = 0 } = options;
  const reads = finalReadsOf(options, journal);
  if (reads === null) return;
  options.onPhase("final");
  journal.note({ note: "final-phase" });
  const firstMs = (isBrief ? 0 : startMs) + finalTimeoutMs;
  // A longer run writes more keys.
  const totalMs = firstMs + options.timeLimitMs;
  const limits = { startNs: clock.now(), firstMs, nextMs: finalTimeoutMs, totalMs, isBrief };
  await interpreter.run(patiently(onLiveNodes(options, reads), limits), options.interrupt);
}

/** Excludes clients of nodes that are still down after healing. They would retry until the timeout. */
function onLiveNodes(options: RunOptions, generator: Generator): Generator {
  const { cluster, concurrency } = options;
  const threads = Array.from({ length: concurrency }, (_, thread) => thread);
  const { processes } = cluster;
  const served = threads.filter((thread) => {
    const home = homeOf(options, thread);
    return !processes.isCorrupted(home) && processes.state(home) !== "down";
  });
  if (served.length === 0) return nothing;
  return onThreads((thread) => served.some((each) => each === thread), generator);
}

/** Each lane heals its faults when they end, while the clients continue. With a liveness phase, nothing is healed. */
function mainGenerator(options: RunOptions): Generator {
  const { scheduler = null, liveness = null, nemeses, recoveryMs, timeLimitMs } = options;
  const { extensionMs } = options;
  const limited = (limitMs: number, g: Generator): Generator =>
    extensionMs ? until(() => (limitMs + extensionMs()) * NS_PER_MS, g) : timeLimit(limitMs, g);
  const clients = limited(timeLimitMs, options.generator);
  const faultsMs = liveness ? timeLimitMs : timeLimitMs - recoveryMs;
  const thenHeal = (faults: Generator, packages: readonly NemesisPackage[]): Generator => {
    if (liveness) return faults;
    return concat(faults, any(...packages.map((it) => onLane(it.name, it.finalGenerator))));
  };
  const lanes = nemeses.flatMap((own) =>
    own.generator === null
      ? []
      : [thenHeal(onLane(own.name, limited(faultsMs, own.generator)), [own])],
  );
  const scheduled = nemeses.filter(({ generator }) => generator === null);
  return any(
    clients,
    nemesis(any(...lanes)),
    thenHeal(scheduler ? limited(faultsMs, scheduler) : nothing, scheduled),
  );
}

function createWorkers(options: RunOptions, journal: Journal): ReadonlyMap<ThreadId, Worker> {
  const { clock, openClient, opTimeoutMs, waitingOperations } = options;
  const workers = new Map<ThreadId, Worker>();
  for (let thread = 0; thread < options.concurrency; thread++) {
    const node = homeOf(options, thread);
    workers.set(
      thread,
      createClientWorker({ clock, node, openClient, opTimeoutMs, waitingOperations }),
    );
  }
  for (const { name, nemesis } of options.nemeses) {
    const onProblem = (message: string): void => journal.note({ note: "problem", message });
    const limits = { opTimeoutMs: NEMESIS_OP_TIMEOUT_MS + (options.startMs ?? 0), onProblem };
    workers.set(name, createNemesisWorker({ clock, nemesis, ...limits }));
  }
  return workers;
}

function homeOf({ clientNodes, cluster }: RunOptions, thread: number): NodeId {
  const nodes = clientNodes ?? cluster.nodes;
  return nodes[thread % nodes.length] as NodeId;
}
