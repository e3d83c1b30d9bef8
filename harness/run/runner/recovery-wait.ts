import type { Cluster } from "../../cluster/cluster.ts";
import { faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { hasCrashed } from "../../core/history/notes.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import type { Generator, OpTemplate } from "../../generator/generator.ts";
import type { NemesisPackage } from "../../nemesis/package.ts";
import type { Journal } from "./journal.ts";
import type { Unserved } from "./unserved-requests.ts";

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
  /** Whether to probe if clients sent nothing after the last heal, as when a shutdown outlasts the time limit. */
  readonly isProbedIfIdle: boolean;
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
const FIRST_PAUSE_MS = 200;
/** Longer than a readiness probe that a node's definition does not extend. */
export const READY_MS = 11_000;

/** The nodes that are still down, and the requests that still fail. */
interface Missing {
  readonly nodes: readonly NodeId[];
  readonly requests: readonly Unserved[];
}

export interface FailedWait extends Missing {
  /** The history index at which the wait began. */
  readonly since: number;
  readonly waitedMs: number;
  readonly isLongEnough: boolean;
}

/**
 * Repeats `attempt`, with growing pauses, until nothing is missing. Returns null then, or if the run has ended.
 * @param attempt receives the history index at which the wait began. Returns null if the run has ended.
 */
export async function retryUntilRecovered(
  phase: WaitingPhase,
  options: RecoveryOptions,
  attempt: (since: number) => Promise<Missing | null>,
): Promise<FailedWait | null> {
  const { clock, eventCount, interrupt, journal } = phase;
  const { timeoutMs } = options;
  journal.note({ note: "recovery-wait" });
  const since = journal.history().lineCount - 1;
  const [startNs, eventsBefore] = [clock.now(), eventCount()];
  const elapsedMs = () => (clock.now() - startNs) / NS_PER_MS;
  const leastMs = (timeoutMs ?? WAIT_MS.least) + options.extraMs(journal.history());
  const mostMs = timeoutMs === undefined ? WAIT_MS.most : leastMs;
  for (;;) {
    const waitedMs = Math.round(elapsedMs());
    const missing = await attempt(since);
    if (missing === null || isExcused(phase, options)) return null;
    if (missing.nodes.length + missing.requests.length === 0) return null;

    const events = eventCount() - eventsBefore;
    const isLongEnough = waitedMs >= (events < EVENTS.enough ? mostMs : leastMs);
    const isTooBusy = timeoutMs === undefined && events >= EVENTS.most;
    if (isLongEnough || isTooBusy) return { ...missing, since, waitedMs, isLongEnough };

    const nextLimitMs = waitedMs < leastMs ? leastMs : mostMs;
    const pauseMs = Math.min(FIRST_PAUSE_MS + waitedMs, Math.ceil(nextLimitMs - elapsedMs()));
    await sleep(clock, Math.max(0, pauseMs), interrupt);
  }
}

/** Whether the system need not recover. A node that crashed already decides the run, and stays down. */
export function isExcused(
  { cluster, journal }: Pick<WaitingPhase, "cluster" | "journal">,
  options: Pick<RecoveryOptions, "beyondClaim" | "toleratedOutageMs">,
): boolean {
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
