import type { Cluster } from "../../cluster/cluster.ts";
import { faultRecords, faultWindows } from "../../core/faults/faults.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import type { History } from "../../core/history/history.ts";
import { hasCrashed } from "../../core/history/notes.ts";
import type { Op } from "../../core/history/op.ts";
import { wasExecutedAt } from "../../core/history/operation-types.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Generator, OpTemplate } from "../../generator/generator.ts";
import { any, concat, emit, nothing, once, onLane, onThreads } from "../../generator/index.ts";
import type { NemesisPackage } from "../../nemesis/package.ts";
import { lastHealIndex } from "./await-recovery.ts";
import type { Journal } from "./journal.ts";
import { type Unserved, unservedSince } from "./unserved.ts";

/** What the simulator requires of a system after its faults are healed. */
export interface RecoveryOptions {
  /** Default: between {@link WAIT_MS}`.least` and `.most`, depending on how busy the programs are. */
  readonly timeoutMs: number | undefined;
  /** The time that the faults of a history add to the wait. */
  readonly extraMs: (history: History) => number;
  /** The faults from which the system need not recover. */
  readonly beyondClaim: readonly string[];
  /** The longest fault from which the system must recover. Default: any. */
  readonly toleratedOutageMs: number | undefined;
  /** Whether to probe even if no operation has failed, because shrinking may have removed those that did. */
  readonly isAlwaysProbed: boolean;
  /** Whether a single node that stops serving counts. It does not if nodes can leave the cluster. */
  readonly isPerNode: boolean;
  /** The operations of the n-th probe. Their values differ from all others. Null: only the final operations are checked. */
  readonly probe: ((n: number) => readonly OpTemplate[]) | null;
}

/** What the phases that wait in virtual time use of a run. */
export interface WaitingPhase {
  readonly clock: Clock;
  readonly cluster: Cluster;
  readonly journal: Journal;
  readonly nemeses: readonly NemesisPackage[];
  /** The node that each thread's client uses. */
  readonly homes: readonly NodeId[];
  readonly interrupt: AbortSignal;
  /** The number of simulated events so far, which measures CPU time in the same way on every machine. */
  readonly eventCount: () => number;
  /** Runs a generator to completion. Resolves to false if something else ended the run in the meantime. */
  readonly drive: (generator: Generator) => Promise<boolean>;
}

/** Job queues lock a dead worker's jobs for a minute (BullMQ), 15 minutes (pg-boss) or 4 hours (Graphile Worker). */
const WAIT_MS = { least: 600_000, most: 18_000_000 };
/** After the least time, the wait ends at `enough` events. At `most`, it ends in any case, without a result. */
const EVENTS = { enough: 25_000, most: 400_000 };
/** A system can also stop serving long after the last heal, or without any fault. */
const FAILURES_IN_A_ROW = 3;
const FIRST_PAUSE_MS = 200;
/** Longer than a readiness probe that a node's definition does not extend. */
const READY_MS = 11_000;

/**
 * Waits until all nodes are up and the system executes each type of operation again, and then runs the final operations
 * until they are executed too. If that does not happen, adds an `unrecovered` note to the history. A system that has
 * already recovered gets no extra request.
 * @param final `read` runs the final operations, if there are any, with fewer retries if `isBrief`.
 */
export async function requireRecovery(
  phase: WaitingPhase,
  options: RecoveryOptions,
  final: { hasReads(): boolean; read(isBrief?: boolean): Promise<void> },
): Promise<void> {
  const { homes, journal } = phase;
  if (isExcused(phase, options)) return final.read();
  const judged = options.isPerNode ? homes : homes.slice(0, 1);
  // The final operations show whether a system that rejects requests is down.
  const lostSince = (since: number): readonly Unserved[] => {
    const isDown = lastSuccess(journal).index < since && !final.hasReads();
    const failing = unservedSince(journal.history(), since, judged);
    return failing.filter(({ isRejected, wasServed }) => wasServed && (isDown || !isRejected));
  };
  const heal = lastHealIndex(journal.history());
  const { failuresSince, index: success } = lastSuccess(journal);
  const unready = unreadyAtRestart(phase);
  const isDoubtful =
    (await nodesDown(phase, unready)).length > 0 ||
    (heal !== null && lostSince(heal).length > 0) ||
    (failuresSince >= FAILURES_IN_A_ROW && lostSince(success + 1).length > 0);
  let probes = 0;
  const probe = async (since: number): Promise<Outstanding | null> => {
    const clients = any(
      ...homes.map((_, thread) => onClient(thread, options.probe?.(probes++) ?? [])),
    );
    if (!(await phase.drive(healAgain(phase))) || !(await phase.drive(clients))) return null;
    return { nodes: await nodesDown(phase, unready), requests: lostSince(since) };
  };
  const lost =
    options.probe && (isDoubtful || options.isAlwaysProbed)
      ? await lostAfterWait(phase, options, probe)
      : null;
  const hadFaults = faultWindows(journal.history()).length > 0 || options.isAlwaysProbed;
  if (!(await phase.drive(nothing))) return;
  if (!lost?.nodes.length) await final.read(hadFaults || lost !== null);
  if (lost) return noteLost(journal, lost);
  const start = finalPhaseIndex(journal.history());
  const failing = () => unservedSince(journal.history(), start, judged);
  if (!hadFaults || failing().length === 0 || !(await phase.drive(nothing))) return;
  const retry = async (): Promise<Outstanding | null> => {
    for (const { index } of failing()) {
      const { f, key, process, value } = journal.history().opWithIndex(index) as Op;
      const again = { f, value, ...(key !== undefined && { key }) };
      if (!(await phase.drive(onClient(Number(process) % homes.length, [again])))) return null;
    }
    return { nodes: [], requests: failing() };
  };
  const stillLost = await lostAfterWait(phase, options, retry);
  if (stillLost) noteLost(journal, stillLost);
  else if (await phase.drive(nothing)) await final.read();
}

interface Outstanding {
  readonly nodes: readonly NodeId[];
  readonly requests: readonly Unserved[];
}

interface Lost extends Outstanding {
  /** The history index at which the wait began. */
  readonly since: number;
  readonly waitedMs: number;
  readonly isLongEnough: boolean;
}

function noteLost(journal: Journal, { nodes, requests, since, ...wait }: Lost): void {
  journal.note({
    note: "unrecovered",
    ...wait,
    nodes: [...nodes],
    requests: requests.map(({ isRejected: _, wasServed: __, ...request }) => request),
    hasStopped:
      requests.some((it) => it.wasServed && !it.isRejected) && lastSuccess(journal).index < since,
  });
}

/** A node that crashed already decides the run, and stays down. */
function isExcused({ cluster, journal }: WaitingPhase, options: RecoveryOptions): boolean {
  const { beyondClaim, toleratedOutageMs = Number.POSITIVE_INFINITY } = options;
  const windows = faultWindows(journal.history());
  // A window includes the time that the restart takes.
  const longestNs = (toleratedOutageMs + READY_MS) * NS_PER_MS;
  const isBeyondClaim = windows.some(
    ({ fault, fromNs, toNs }) =>
      beyondClaim.includes(fault) || (toNs ?? fromNs) - fromNs > longestNs,
  );
  const isCorrupted = cluster.nodes.some((node) => cluster.processes.isCorrupted(node));
  return isBeyondClaim || hasCrashed(journal.history()) || isCorrupted;
}

/**
 * Repeats `attempt`, with growing pauses, until nothing is outstanding. Returns null then, or if the run has ended.
 * @param attempt receives the history index at which the wait began. Returns null if the run has ended.
 */
async function lostAfterWait(
  phase: WaitingPhase,
  options: RecoveryOptions,
  attempt: (since: number) => Promise<Outstanding | null>,
): Promise<Lost | null> {
  const { clock, eventCount, interrupt, journal } = phase;
  const { timeoutMs } = options;
  journal.note({ note: "recovery-wait" });
  const since = journal.history().lineCount - 1;
  const [startNs, eventsBefore] = [clock.now(), eventCount()];
  const leastMs = (timeoutMs ?? WAIT_MS.least) + options.extraMs(journal.history());
  const mostMs = timeoutMs === undefined ? WAIT_MS.most : leastMs;
  for (;;) {
    const waitedMs = Math.round((clock.now() - startNs) / NS_PER_MS);
    const left = await attempt(since);
    if (left === null || isExcused(phase, options)) return null;
    if (left.nodes.length + left.requests.length === 0) return null;
    const events = eventCount() - eventsBefore;
    const isLongEnough = waitedMs >= (events < EVENTS.enough ? mostMs : leastMs);
    if (isLongEnough || (timeoutMs === undefined && events >= EVENTS.most))
      return { ...left, since, waitedMs, isLongEnough };
    const leftMs = (waitedMs < leastMs ? leastMs : mostMs) - (clock.now() - startNs) / NS_PER_MS;
    await sleep(
      clock,
      Math.max(0, Math.min(Math.ceil(leftMs), FIRST_PAUSE_MS + waitedMs)),
      interrupt,
    );
  }
}

/** The history index of the latest operation that was executed, or -1, and the number of operations after it. */
function lastSuccess(journal: Journal): { index: number; failuresSince: number } {
  const history = journal.history();
  const { columns, lines } = history;
  let row = columns.count - 1;
  while (row >= 0 && !wasExecutedAt(lines, columns.completion(row))) row--;
  const index = row < 0 ? -1 : history.indexAt(columns.invoke(row));
  return { index, failuresSince: columns.count - 1 - row };
}

function onClient(thread: number, operations: readonly OpTemplate[]): Generator {
  return onThreads((other) => other === thread, concat(...operations.map((op) => emit(op))));
}

/** A node may start on a later try, for example when its old lock has expired. */
function healAgain({ journal, nemeses }: WaitingPhase): Generator {
  const open = faultWindows(journal.history()).filter(({ toNs }) => toNs === null);
  const lanes = nemeses.filter(({ name }) => open.some(({ fault }) => fault === name));
  return any(...lanes.map(({ finalGenerator, name }) => onLane(name, once(finalGenerator))));
}

/** The nodes whose latest restart counted as a heal although they were not ready yet. */
function unreadyAtRestart({ journal }: WaitingPhase): Set<NodeId> {
  const unready = new Set<NodeId>();
  for (const { record } of faultRecords(journal.history()))
    for (const node of record.nodes)
      if (Object(Object(record.evidence)[node]).notYet !== undefined) unready.add(node);
  return unready;
}

/** The nodes that are down or not ready. Removes the nodes that have become ready from `unready`. */
async function nodesDown({ cluster }: WaitingPhase, unready: Set<NodeId>): Promise<NodeId[]> {
  for (const node of unready) {
    const session = cluster.openSession();
    const reply = await session.call(node, { type: "init" }, READY_MS).catch(() => null);
    session.close();
    if (reply?.type === "init_ok") unready.delete(node);
  }
  return cluster.nodes.filter((it) => unready.has(it) || cluster.processes.state(it) === "down");
}
