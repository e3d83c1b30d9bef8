import type { Cluster, MessageCounts } from "../../cluster/cluster.ts";
import { messageOf } from "../../core/errors.ts";
import type { History } from "../../core/history/history.ts";
import { NEMESIS, NS_PER_MS } from "../../core/ids.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import { blockedSpans } from "../../core/verdicts/blocking.ts";
import type { Generator, ThreadId } from "../../generator/generator.ts";
import { any, concat, nemesis, nothing, onLane, timeLimit } from "../../generator/index.ts";
import { hasTrait } from "../../nemesis/faults/registry.ts";
import type { Nemesis, NemesisPackage } from "../../nemesis/package.ts";
import { auditReplicas } from "./audit.ts";
import { awaitConnections } from "./await-recovery.ts";
import { Interpreter } from "./interpreter.ts";
import { Journal } from "./journal.ts";
import { holdOutage } from "./long-outage.ts";
import { resumable } from "./resumable.ts";
import { RunClock } from "./run-clock.ts";
import { awaitRecovery, end, endEarly, phaseOf, recoverIfNeeded } from "./run-end.ts";
import { homeOf, type RunOptions } from "./run-options.ts";
import { unless, until } from "./until.ts";
import type { LogsRead } from "./watch.ts";
import { createClientWorker, createNemesisWorker, type Worker } from "./workers.ts";

/** Timeouts for steps that have no other limit, so that no phase of a run can hang. */
const NEMESIS_OP_TIMEOUT_MS = 30_000;
const STOP_TIMEOUT_MS = 15_000;
/** How long a run with a stuck node still tries to restore its members. */
const RESTORE_NS = 5e9;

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
  const { cluster, logWatch, programs, watch } = options;
  cluster.onIncident((incident) => {
    const note = incident.kind === "restarted" ? "supervised-exit" : "incident";
    journal.note({ note, ...incident });
    if (incident.kind === "infrastructure") problem(incident.message);
  });

  let messages: MessageCounts | null = null;
  let logs: LogsRead = {};
  let start = 0;
  try {
    options.onPhase("starting");
    if (programs) await programs.open();
    await cluster.start();
    start = cluster.stopCount?.() ?? 0;
    const firstStart = cluster.firstStart?.();
    const isPrepared =
      !firstStart?.failure &&
      (!programs || (await programs.runFirst()) || options.interrupt.aborted);
    clock.begin();
    if (options.realtime)
      journal.note({
        note: "began",
        realtimeMs: options.realtime(),
        ...(options.isNewCluster && { isNewCluster: true }),
      });
    if (firstStart) journal.note({ note: "first-start", ...firstStart });
    logWatch?.begin((note) => journal.note(note));
    if (options.overload) journal.note({ note: "overload", ...options.overload });
    try {
      if (isPrepared) await drive(options, journal);
    } catch (thrown) {
      problem(`the run ended early: ${messageOf(thrown)}`);
    }
  } finally {
    if (programs) await programs.close();
    logWatch?.stop();
    options.onPhase("stopping");
    messages = cluster.messageCounts();
    await withDeadline(clock, STOP_TIMEOUT_MS, cluster.stop(), () =>
      problem(`the cluster did not stop within ${STOP_TIMEOUT_MS} ms`),
    ).catch((thrown: unknown) => problem(`stopping the cluster failed: ${messageOf(thrown)}`));
    logs = logWatch?.close() ?? {};
  }
  noteBlocked(options, journal);
  const stops = start > 0 && { stops: { start, total: cluster.stopCount?.() ?? 0 } };
  const hash = watch && { hash: watch.hash() };
  journal.note({ note: "finished", messages, ...logs, ...factsOf(options), ...stops, ...hash });
  return journal.history();
}

function factsOf({ clock, cluster }: { clock: RunClock; cluster: Cluster }) {
  const remarks = (cluster.socketRemarks?.() ?? []).map((it) => ({
    ...it,
    atNs: clock.inRun(it.atNs),
  }));
  const limits = cluster.limits?.().map(({ kind: _, ...limit }) => limit) ?? [];
  const ioSites = cluster.ioSites?.();
  const stalls = cluster.stalls?.()?.map((it) => ({ ...it, atNs: clock.inRun(it.atNs) }));
  return {
    ...(remarks.length > 0 && { socketRemarks: remarks }),
    ...(limits.length > 0 && { limits }),
    ...(ioSites && { ioSites }),
    ...(stalls && { stalls }),
  };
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
    const main = mainGenerator({ ...options, ...later, generator });
    cluster.allowStallsFor?.(options.timeLimitMs - recoveryMs);
    await (options.programs?.runUnder(main, interpreter, options) ?? interpreter.run(main, stop));
    cluster.allowStallsFor?.(0);
    if (clients && memoryShort?.aborted) await endEarly(options, journal, interpreter, clients);
    const isOver = (): boolean => interpreter.isHalted || stop.aborted || Boolean(options.liveness);
    // The gate has seen every stepped node work again, and an idle second costs as much CPU as a busy one.
    const isSettled = cluster.isStepped && options.gate;
    const hasWaited =
      !isSettled && (await awaitConnections(cluster, recoveryMs, { clock, isOver }));
    const limits = { recoveryWaitMs: Math.max(recoveryWaitMs, hasWaited ? recoveryMs : 0) };
    if (clients) await recoverIfNeeded(options, journal, interpreter, clients);
    if (clients)
      await awaitRecovery({ ...options, ...limits }, journal, interpreter, clients.resume());
    if (!interpreter.isHalted) await end(options, journal, interpreter);
    if (options.programs) await options.programs.finish();
    const { audit } = options;
    if (audit && !interpreter.isHalted) await auditReplicas({ ...options, audit }, journal);
  } finally {
    interrupt.removeEventListener("abort", noteInterrupt);
    for (const worker of workers.values()) worker.close();
  }
}

/** Records a nemesis operation that an invariant violation interrupted, because it may have caused the violation. */
function recordUnderWay(nemesis: Nemesis, journal: Journal): void {
  const begun = nemesis.underWay?.() ?? null;
  if (begun === null) return;
  const { f, record } = begun;
  journal.record({ process: NEMESIS, type: "info", f, value: { ...record } });
}

/** Each lane heals its faults when they end, while the clients continue. With a liveness phase, nothing is healed. */
function mainGenerator(options: RunOptions): Generator {
  const { scheduler = null, liveness = null, nemeses, recoveryMs, timeLimitMs } = options;
  const { extensionMs, gate } = options;
  const limited = (limitMs: number, g: Generator): Generator =>
    extensionMs ? until(() => (limitMs + extensionMs()) * NS_PER_MS, g) : timeLimit(limitMs, g);
  const faultsMs = liveness ? timeLimitMs : timeLimitMs - recoveryMs;
  // An admin operation can revive a stuck node, and so can undoing it.
  const gated = nemeses.filter(({ name }) => gate && hasTrait(name, "isAdminOperation"));
  const heal = (packages: readonly NemesisPackage[]): Generator =>
    any(...packages.map((it) => onLane(it.name, it.finalGenerator)));
  const thenHeal = (faults: Generator, packages: readonly NemesisPackage[]): Generator =>
    liveness ? faults : concat(faults, heal(packages.filter((it) => !gated.includes(it))));
  const isHeld = (nowNs: number) => gate?.wait || gate?.awaited.holds(nowNs);
  const lanes = nemeses.flatMap((own) => {
    if (own.generator === null) return [];
    const faults = gated.includes(own) ? unless(isHeld, own.generator) : own.generator;
    return thenHeal(onLane(own.name, limited(faultsMs, faults)), [own]);
  });
  const scheduled = nemeses.filter(({ generator }) => generator === null);
  const episodes = thenHeal(scheduler ? limited(faultsMs, scheduler) : nothing, scheduled);
  const faults = [nemesis(any(...lanes)), episodes];
  if (!gate) return any(limited(timeLimitMs, options.generator), ...faults);
  let backNs = Infinity;
  const lastWait = unless((nowNs) => {
    if (backNs > nowNs && (gate.stuckNs || !gate.heldUntilNs(nowNs, true))) backNs = nowNs;
    return backNs > nowNs;
  }, nothing);
  const endNs = () => Math.max(backNs, (timeLimitMs + (extensionMs?.() ?? 0)) * NS_PER_MS);
  const restore = until(() => (gate.stuckNs ?? Infinity) + RESTORE_NS, heal(gated));
  return any(until(endNs, options.generator), concat(any(...faults), lastWait, restore));
}

function createWorkers(options: RunOptions, journal: Journal): ReadonlyMap<ThreadId, Worker> {
  const { clock, openClient, opTimeoutMs, startMs = 0, stopMs = 0, waitingOperations } = options;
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
    const limits = { opTimeoutMs: NEMESIS_OP_TIMEOUT_MS + startMs + stopMs, onProblem };
    workers.set(name, createNemesisWorker({ clock, nemesis, ...limits }));
  }
  return workers;
}
