import { runsRealPrograms } from "../../cluster/cluster.ts";
import { messageOf } from "../../core/errors.ts";
import { type AuditedWrite, auditedWrites } from "../../core/history/audit.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import { divergenceIn, stuckIn } from "../../core/history/notes.ts";
import { RECOVERY_WAIT_MS } from "../../core/history/recovery-status.ts";
import { NEMESIS, type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Audit } from "../../core/plans/plan.ts";
import { sleep, withDeadline } from "../../core/time/waiting.ts";
import type { Json } from "../../core/values/json.ts";
import type { Journal } from "./journal.ts";
import { ClientMistake, type Copy, rangesOf, readCopies } from "./read-replica.ts";
import type { RunOptions } from "./run-options.ts";

/** Beyond the time that the system may take to start. */
const RESTART_MS = 30_000;
const POLL_MS = 500;
/** In virtual time each read costs CPU. There, the waits between two reads of a replica double, and a key gets few repairs. */
const STEPPED = { firstPollMs: 50, longestPollMs: 4_000, repairs: 2 } as const;
/** The time for ordinary reads of missing keys, between two reads of a replica. */
const READ_REPAIR_MS = 2_000;
/** Markers count down from here, below the values of all other writes. */
const FIRST_MARKER = -1_000_000_000;

type Options = RunOptions & { readonly audit: Audit };

/**
 * Restarts the nodes one at a time, lets each catch up, and notes which acknowledged writes its own copy has. Without
 * the restart, a node could serve from memory what its disk lacks.
 */
export async function auditReplicas(options: Options, journal: Journal): Promise<void> {
  const { audit, cluster, clientNodes = cluster.nodes, interrupt, log } = options;
  const history = journal.history();
  const writes = auditedWrites(options.auditedPart?.(history) ?? history, audit.operation);
  if (interrupt.aborted || writes.length === 0 || stuckIn(history) || divergenceIn(history)) return;
  options.onPhase("final");
  if (finalPhaseIndex(history) === Infinity) journal.note({ note: "final-phase" });
  const nextMarker = markersAfter(writes);
  const acceptsWrites = async (): Promise<boolean> => {
    const set = audit.operation === "add" ? writes[0]?.key : null;
    for (const node of clientNodes) {
      const op = { f: audit.operation, ...nextMarker(set ?? null) };
      if ((await invokeUnrecorded(options, node, op).catch(() => null))?.type === "ok") return true;
    }
    return false;
  };
  // The simulator has its own probes, and a short wait says nothing about recovery.
  const mustRecover =
    runsRealPrograms(cluster) &&
    audit.restarts &&
    audit.timeoutMs >= RECOVERY_WAIT_MS &&
    (await acceptsWrites());
  /** The writes that every node so far has lacked, even after its wait. Null before the first node. */
  let lost: ReadonlySet<AuditedWrite> | null = null;
  for (const node of clientNodes) {
    // A node that detects corruption rightly refuses to start.
    if (cluster.processes.isCorrupted(node)) continue;
    log(`Auditing the replica on ${node}.`);
    try {
      if (audit.restarts && !audit.followsRestart)
        await withDeadline(
          options.clock,
          RESTART_MS + (options.startMs ?? 0),
          restart(options, node),
          () => {
            throw new Error("its restart timed out");
          },
        );
      const { copies, isMarked } = await awaitCatchUp(options, node, writes, nextMarker, lost);
      const holes: readonly Copy[] = copies.filter(
        (it) => it.state === "hole" && (lost?.has(it.write) ?? true),
      );
      lost = new Set(holes.map(({ write }) => write));
      const ranges = rangesOf(copies);
      // A follower may refuse writes by design, so the other nodes get a try.
      const isReadOnly = mustRecover && !isMarked && !(await acceptsWrites()) && !interrupt.aborted;
      journal.note({ note: "audit", node, ranges, ...(isReadOnly && { isReadOnly }) });
    } catch (thrown) {
      const isDown = cluster.processes.state(node) === "down";
      const failure = { error: messageOf(thrown), ...(isDown && { isDown }) };
      if (!interrupt.aborted) journal.note({ note: "audit", node, ranges: [], ...failure });
      // With this node unavailable, another restart could cost the quorum.
      return;
    }
  }
  journal.note({ note: "audit-end" });
}

/** Gives a new key, or a new element of a set. A running cluster has the markers of earlier runs, so keys shift with those of the writes. */
function markersAfter(writes: readonly AuditedWrite[]) {
  const offset = Number(/\d+(?=\D*$)/.exec(String(writes[0]?.key))?.[0] ?? 0);
  let count = 0;
  return (set: Json) => {
    const value = FIRST_MARKER - count++;
    return { key: set ?? `marker${value - offset}`, value };
  };
}

/** A graceful shutdown could save the node's memory, and so cover a hole in its log. */
async function restart({ cluster: { processes } }: Options, node: NodeId): Promise<void> {
  if (!(await processes.kill(node)).holds) throw new Error("the node could not be killed");
  const { evidence, holds } = await processes.restart(node);
  if (!holds) throw new Error(evidence?.error ?? "the node did not start again");
}

/**
 * Reads the replica until it is complete, or has gained nothing for the audit's timeout. A *marker* is a new write that
 * shows when the node has caught up. Each set gets its own, because it may have its own log.
 */
async function awaitCatchUp(
  options: Options,
  node: NodeId,
  writes: readonly AuditedWrite[],
  nextMarker: ReturnType<typeof markersAfter>,
  lost: ReadonlySet<AuditedWrite> | null,
): Promise<{ readonly copies: readonly Copy[]; readonly isMarked: boolean }> {
  const { audit, clock, interrupt } = options;
  const unmarked = new Set(audit.operation === "add" ? writes.map(({ key }) => key) : [null]);
  const markers: AuditedWrite[] = [];
  let fewestMissing = Infinity;
  let progressNs = clock.now();
  const { isStepped } = options.cluster;
  const pollMs = (round: number): number =>
    isStepped ? Math.min(STEPPED.longestPollMs, STEPPED.firstPollMs * 2 ** round) : POLL_MS;
  const repairs = new Map<Json, number>();
  for (let round = 0; ; await sleep(clock, pollMs(round++), interrupt)) {
    const isLastTry = clock.now() - progressNs >= audit.timeoutMs * NS_PER_MS;
    for (const set of unmarked) {
      const { key, value } = nextMarker(set);
      const { type } = await invokeUnrecorded(options, node, { f: audit.operation, key, value });
      if (type !== "ok") break;
      markers.push({ key, value, invoked: Infinity, acknowledged: Infinity });
      unmarked.delete(set);
    }
    const copies = await readCopies(options, node, [...writes, ...markers]).catch((thrown) => {
      if (isLastTry || interrupt.aborted || thrown instanceof ClientMistake) throw thrown;
      return null;
    });
    if (copies === null) continue;
    const missing = copies.filter(({ state }) => state !== "present" && state !== "elsewhere");
    const hasGained = missing.length < fewestMissing;
    // The cluster has already had a whole wait to repair those. Another one would cost a simulation much CPU.
    const awaited = missing.filter(
      (it) => !(isStepped && it.state === "hole" && lost?.has(it.write)),
    );
    if (awaited.length + unmarked.size === 0 || (isLastTry && !hasGained))
      return { copies: copies.slice(0, writes.length), isMarked: markers.length > 0 };
    if (hasGained) [fewestMissing, progressNs] = [missing.length, clock.now()];
    await triggerReadRepair(options, node, missing, repairs);
  }
}

/** Some systems repair a key when a client reads it. @param repairs counts the reads of each key. */
async function triggerReadRepair(
  options: Options,
  node: NodeId,
  missing: readonly Copy[],
  repairs: Map<Json, number>,
) {
  const endNs = options.clock.now() + READ_REPAIR_MS * NS_PER_MS;
  const keys = missing.filter(({ state }) => state !== "behind").map(({ write }) => write.key);
  for (const key of new Set(keys)) {
    if (options.clock.now() >= endNs) return;
    const count = repairs.get(key) ?? 0;
    if (options.cluster.isStepped && count >= STEPPED.repairs) continue;
    repairs.set(key, count + 1);
    await invokeUnrecorded(options, node, { f: "read", key, value: null });
  }
}

/** Runs an operation outside the history, where it would upset the workload's checkers. */
export async function invokeUnrecorded(
  { interrupt, openClient }: Pick<RunOptions, "interrupt" | "openClient">,
  node: NodeId,
  op: { readonly f: string; readonly key: Json; readonly value: Json },
) {
  interrupt.throwIfAborted();
  const client = await openClient(NEMESIS, node);
  try {
    return await client.invoke({ ...op, process: NEMESIS });
  } finally {
    client.close();
  }
}
