import { startProblems } from "../../core/faults/evidence.ts";
import { faultWindows } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";
import { operationType } from "../../core/history/operation-types.ts";
import { heals, recoveryStatus, servesNothing } from "../../core/history/recovery-status.ts";
import { UNAVAILABLE, wasServed } from "../../core/history/served.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Generator, OpTemplate } from "../../generator/generator.ts";
import { any, concat, emit, once, onLane, onThreads } from "../../generator/index.ts";
import {
  type FailedWait,
  READY_MS,
  type RecoveryOptions,
  retryUntilRecovered,
  type WaitingPhase,
} from "./recovery-wait.ts";
import {
  hasStoppedWorking,
  lastAttempt,
  type Unserved,
  unservedRequests,
} from "./unserved-requests.ts";

/** A system can also stop serving long after the last heal, or without any fault. */
const FAILURES_IN_A_ROW = 3;

/**
 * Starts the nodes that are down and sends requests of each type, until all are served. A system that has already
 * recovered gets no extra request. Returns null unless the wait failed.
 */
export async function probeUntilServed(
  phase: WaitingPhase,
  options: RecoveryOptions,
  hasFinalReads: () => boolean,
): Promise<FailedWait | null> {
  const { drive, homes, journal } = phase;
  const { isAlwaysProbed, isPerNode, isProbedIfIdle, probe } = options;

  /** A type that is refused, or that never worked, counts only if nothing else can show that the system is up. */
  const lostSince = (since: number): readonly Unserved[] => {
    const history = journal.history();
    const unserved = unservedRequests(history, { since }, isPerNode ? homes : []);
    if (servesNothing(recoveryStatus(history, { since })) && !hasFinalReads()) return unserved;
    return unserved.filter(hasStoppedWorking);
  };

  const unready = new Set(
    startProblems(journal.history()).flatMap((it) => (it.isStarting ? it.node : [])),
  );
  const isInDoubt =
    (await nodesDown(phase, unready)).length > 0 ||
    (isProbedIfIdle && isIdleSinceHeal(journal.history())) ||
    pointsOfDoubt(journal.history()).some((index) => lostSince(index).length > 0);
  if (probe === null || !(isInDoubt || isAlwaysProbed)) return null;

  let round = 0;
  return retryUntilRecovered(phase, options, async (since) => {
    // The other probes could use up a rate limit each time, so every second round leaves them out.
    const focus = round % 2 === 1 ? mayBeThrottled(journal.history(), lostSince(since)) : [];
    const probes = homes.map((home, thread) => {
      const all = probe(round * homes.length + thread);
      return onClient(
        thread,
        focus.length === 0 ? all : all.filter((op) => isAmong(focus, op, home)),
      );
    });
    round++;
    if (!(await drive(healAgain(phase))) || !(await drive(any(...probes)))) return null;
    return { nodes: await nodesDown(phase, unready), requests: lostSince(since) };
  });
}

function isIdleSinceHeal(history: History): boolean {
  return (
    heals(history).length > 0 && recoveryStatus(history).every(({ state }) => state === "unsent")
  );
}

/** The history indexes after which the system must have served: the last heal, and the start of a final series of failures. */
function pointsOfDoubt(history: History): readonly number[] {
  const points = heals(history)
    .slice(-1)
    .map(({ index }) => index);
  const { count } = history.columns;
  for (let failures = 0; failures < count; failures++) {
    const { completion, invoke } = history.operationAt(count - 1 - failures);
    if (completion !== null && wasServed(completion))
      return failures < FAILURES_IN_A_ROW ? points : [...points, invoke.index];
  }
  return points;
}

function mayBeThrottled(history: History, requests: readonly Unserved[]): readonly Unserved[] {
  const errors = requests.map((it) => errorName(lastAttempt(history, it).completion ?? {}));
  return errors.every((name) => name === UNAVAILABLE) ? requests : [];
}

function isAmong(
  requests: readonly Unserved[],
  { f, value = null }: OpTemplate,
  home: NodeId,
): boolean {
  return requests.some(
    ({ node = home, type }) => node === home && type === operationType({ f, value }),
  );
}

export function onClient(thread: number, operations: readonly OpTemplate[]): Generator {
  return onThreads((other) => other === thread, concat(...operations.map((op) => emit(op))));
}

/** A node may start on a later try, for example when its old lock has expired. */
function healAgain({ journal, nemeses }: WaitingPhase): Generator {
  const open = faultWindows(journal.history()).filter(({ toNs }) => toNs === null);
  const lanes = nemeses.filter(({ name }) => open.some(({ fault }) => fault === name));
  return any(...lanes.map(({ finalGenerator, name }) => onLane(name, once(finalGenerator))));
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
