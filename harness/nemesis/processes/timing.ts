import type { Cluster } from "../../cluster/cluster.ts";
import { type NodeId, NS_PER_MS } from "../../core/ids.ts";
import type { Random } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";
import { findLeaders } from "../targets.ts";

/** Longer than an election timeout, because votes are the only writes while there is no leader. */
const WRITE_TIMEOUT_MS = 500;
/** In a three-node election, the candidate writes first, followed by the two voters. */
const MAX_WRITES = 3;
const LONGEST_LAG_MS = 3;
/** Shorter than any sync, but not zero, so that two faults waiting for the same write do not coincide. */
const SHORT_LAG_MS = 0.09;
/** A candidate usually wins its election within this time. */
const LONGEST_ELECTION_MS = 30;
const MAX_ELECTIONS = 4;
const POLL_MS = 20;

/**
 * Two times out of three, waits until the nodes have unsynced writes. Crashes and partitions at that moment expose the
 * most bugs (TigerBeetle's VOPR crashes nodes ten times as often while writes are pending). Returns at once if the
 * driver cannot observe writes.
 */
export async function awaitPendingWrites(
  { processes }: Cluster,
  nodes: readonly NodeId[],
  stream: Random,
): Promise<void> {
  if (nodes.length === 0 || processes.untilWriting === undefined || !stream.chance(2, 3)) return;
  await processes.untilWriting(nodes, {
    withinMs: WRITE_TIMEOUT_MS,
    writes: stream.between(1, MAX_WRITES),
    kind: stream.chance(1, 2) ? "any" : "overwrite",
    lagMs: fractionOf(stream.chance(1, 2) ? SHORT_LAG_MS : LONGEST_LAG_MS, stream),
  });
}

/**
 * Returns the current leaders. If there are none, waits for an election, which is detected by the writes of votes.
 * Losing a leader just after its election leaves state that is hard for the next leader to handle. If the driver cannot
 * observe writes, this polls the nodes instead, or queries them once if there is no clock.
 */
export async function awaitLeaders(
  cluster: Cluster,
  stream: Random,
  clock: Clock | null = null,
  among = cluster.nodes,
): Promise<readonly NodeId[]> {
  const { nodes, processes } = cluster;
  if (processes.untilWriting === undefined && clock) return pollForLeaders(cluster, clock, among);
  for (let election = 0; ; election++) {
    const leaders = await findLeaders(cluster, among);
    if (leaders.length > 0 || processes.untilWriting === undefined) return leaders;
    if (election === MAX_ELECTIONS) return leaders;
    await processes.untilWriting(nodes, {
      withinMs: WRITE_TIMEOUT_MS,
      writes: 1,
      kind: "any",
      lagMs: fractionOf(LONGEST_ELECTION_MS, stream),
    });
  }
}

async function pollForLeaders(
  cluster: Cluster,
  clock: Clock,
  among: readonly NodeId[],
): Promise<readonly NodeId[]> {
  const endNs = clock.now() + MAX_ELECTIONS * WRITE_TIMEOUT_MS * NS_PER_MS;
  for (;;) {
    const leaders = await findLeaders(cluster, among);
    if (leaders.length > 0 || clock.now() >= endNs) return leaders;
    await sleep(clock, POLL_MS);
  }
}

function fractionOf(ms: number, stream: Random): number {
  return stream.between(1, ms * 1_000) / 1_000;
}
