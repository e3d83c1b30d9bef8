import type { Cluster } from "../../cluster/cluster.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Random } from "../../core/random.ts";
import type { Clock } from "../../core/time/clock.ts";
import { sleep } from "../../core/time/waiting.ts";

/** Long enough for dozens of requests to arrive, but too short for other nodes to declare this one dead. */
const SHORTEST_MS = 60;
const LONGEST_MS = 160;
/**
 * The next sync almost always belongs to a request's first step (a vote rather than the decision), so disks stall at
 * one of the next few syncs. The choice is derived from the duration, so a recorded schedule reproduces it.
 */
const STEPS = 4;

/** How long disks stall before a crash. */
export function randomStallMs(stream: Random): number {
  return stream.between(SHORTEST_MS, LONGEST_MS);
}

/**
 * Stalls the disks of nodes that are about to crash, then waits for `durationMs`. A sync takes about a millisecond, so
 * a kill rarely lands inside one. Behind a stalled disk, unsynced writes pile up.
 * @returns whether any disk stalled. If none did, the function returns without waiting.
 */
export async function stallDisks(
  { processes }: Cluster,
  clock: Clock,
  nodes: readonly NodeId[],
  durationMs: number,
): Promise<boolean> {
  const { stallDisk } = processes;
  if (stallDisk === undefined) return false;
  const running = nodes.filter((node) => processes.state(node) === "running");
  const verifications = await Promise.all(
    running.map((node, at) => stallDisk(node, (Math.round(durationMs) + at) % STEPS)),
  );
  if (!verifications.some(({ holds }) => holds)) return false;
  await sleep(clock, durationMs);
  return true;
}
