import type { Cluster, Grudge } from "../../cluster/cluster.ts";
import { assertNever } from "../../core/assert.ts";
import { NODE_FAULTS } from "../../core/faults/fault-types.ts";
import type { NodeId } from "../../core/ids.ts";
import { random, type Seed } from "../../core/random.ts";
import type { NodeView } from "../../node/program.ts";

export interface CoreOptions {
  /** Decides which nodes form the core: the set of nodes that is healed and must make progress. */
  readonly seed: Seed;
  /** The voting nodes. Enough of them must be healthy for the system to be available. */
  readonly voters: readonly NodeId[];
  /** The number of voters needed. Default: a majority. */
  readonly needed?: number | undefined;
  /**
   * For systems whose membership can change: the node sets in each of which a node needs a majority, according to its
   * own view. Default: only the voters are needed.
   */
  readonly quorumsIn?: ((view: NodeView) => readonly (readonly NodeId[])[]) | undefined;
}

interface Subject {
  readonly cluster: Cluster;
  readonly liveness: CoreOptions;
}

/**
 * Picks the core: a random set of enough voters, which half of the time is exactly the minimum. It includes a node with
 * a client if possible. Returns null if too few voters can start.
 */
export function pickCore(
  { cluster, liveness: { needed, seed, voters } }: Subject,
  homes: readonly NodeId[],
): readonly NodeId[] | null {
  const stream = random(seed, "core");
  const smallest = needed ?? Math.floor(voters.length / 2) + 1;
  const corrupted = corruptedOf(cluster);
  const able = voters.filter((node) => !corrupted.includes(node));
  if (able.length < smallest) return null;
  const size = stream.chance(1, 2) ? smallest : stream.between(smallest, able.length);
  const order = stream.shuffle(able);
  const first = order.find((node) => homes.includes(node));
  const chosen = [...(first === undefined ? [] : [first]), ...order.filter((id) => id !== first)];
  return voters.filter((node) => chosen.slice(0, size).includes(node));
}

/** Heals the core, extended as needed for a majority, and isolates the rest. Null if too few nodes can start. */
export async function healCore(
  { cluster, liveness }: Subject,
  core: readonly NodeId[],
): Promise<readonly NodeId[] | null> {
  await keepOnly(cluster, core);
  const corrupted = corruptedOf(cluster);
  for (const quorum of await quorumsOf(cluster, liveness, core)) {
    const missing =
      Math.floor(quorum.length / 2) + 1 - core.filter((id) => quorum.includes(id)).length;
    if (missing <= 0) continue;
    const able = quorum.filter((node) => !core.includes(node) && !corrupted.includes(node));
    if (able.length < missing) return null;
    const more = able.slice(0, missing);
    const grown = cluster.nodes.filter((node) => core.includes(node) || more.includes(node));
    return healCore({ cluster, liveness }, grown);
  }
  return core;
}

/** The core nodes that every core node considers to be members. */
export async function servedNodes(
  { cluster, liveness }: Subject,
  core: readonly NodeId[],
): Promise<readonly NodeId[]> {
  const quorums = await quorumsOf(cluster, liveness, core);
  return core.filter((node) => quorums.every((quorum) => quorum.includes(node)));
}

async function quorumsOf(
  cluster: Cluster,
  { quorumsIn }: CoreOptions,
  core: readonly NodeId[],
): Promise<readonly (readonly NodeId[])[]> {
  if (!quorumsIn) return [];
  const views = await Promise.all(core.map((node) => cluster.inspect(node)));
  return views.flatMap((view) => (view === null ? [] : quorumsIn(view)));
}

async function keepOnly(cluster: Cluster, core: readonly NodeId[]): Promise<void> {
  await cluster.network.partition(grudgeAround(cluster.nodes, core));
  await cluster.network.clog([]);
  for (const node of core) {
    for (const kind of NODE_FAULTS) await cluster.nodeFaults.heal(node, kind);
    await revive(cluster, node);
  }
}

/** Only links between two nodes of the core are open. */
function grudgeAround(nodes: readonly NodeId[], core: readonly NodeId[]): Grudge {
  return new Map(
    nodes.map((node) => {
      const reachable = core.includes(node) ? core : [];
      return [node, new Set(nodes.filter((other) => other !== node && !reachable.includes(other)))];
    }),
  );
}

async function revive({ nodeFaults, processes }: Cluster, node: NodeId): Promise<void> {
  const state = processes.state(node);
  switch (state) {
    case "running":
      return;
    case "down":
      await processes.restart(node);
      return;
    case "paused":
      await processes.resume(node);
      return;
    case "frozen":
      await nodeFaults.heal(node, "freeze");
      return;
    default:
      assertNever(state);
  }
}

/** The nodes that can no longer start because their disks are corrupted. */
export function corruptedOf({ nodes, processes }: Cluster): readonly NodeId[] {
  return nodes.filter((node) => processes.isCorrupted(node));
}
