import type { Cluster } from "../cluster/cluster.ts";
import { assertNever } from "../core/assert.ts";
import type { NodeId } from "../core/ids.ts";
import type { NodeView } from "../node/program.ts";
import { majorityOf } from "./faults/partition/grudges.ts";
import { viewsOf } from "./views.ts";

/** The targets of faults that affect individual nodes. `followers` is a minority that contains no leader. */
export const NODE_TARGETS = ["one", "minority", "majority", "all", "leader", "followers"] as const;
export type NodeTarget = (typeof NODE_TARGETS)[number] | "leaders";

export const NO_LEADER = "no running node reports being the leader";

/** `leader` is one leader. `leaders` is all of them, such as the primary of each shard. */
export function withBothLeaderTargets(targets: readonly NodeTarget[]): readonly NodeTarget[] {
  const hasOne = targets.includes("leader") || targets.includes("leaders");
  return hasOne ? [...new Set([...targets, "leader", "leaders"] as const)] : targets;
}

/** Whether a fault on this target, also within a role, leaves the other nodes without a leader. */
export function takesOutLeader(target: string): boolean {
  return /(^|\.)leader(s|-minority)?$/.test(target);
}

/** Whether the target can be used only in a system that reports its leader. */
export function needsLeader(target: string): boolean {
  return /^(leader(s|-.*)?|rivals)$/.test(target);
}

/** The targets to use first. See `Fault.firstTargets`. */
export function firstNodeTargets(targets: readonly NodeTarget[]): readonly NodeTarget[] {
  return (["followers", "leader"] as const).filter((target) => targets.includes(target));
}

/** The number of nodes that a target selects. `leaders` has no fixed size. */
export function targetSize(target: Exclude<NodeTarget, "leaders">, nodeCount: number): number {
  switch (target) {
    case "one":
    case "leader":
      return 1;
    case "minority":
    case "followers":
      return Math.max(1, nodeCount - majorityOf(nodeCount));
    case "majority":
      return majorityOf(nodeCount);
    case "all":
      return nodeCount;
    default:
      return assertNever(target);
  }
}

/**
 * The running nodes that report being the leader, in cluster order. If nodes report a term, only the highest term
 * counts, because a deposed leader may not have noticed yet.
 */
export async function findLeaders(
  cluster: Cluster,
  among = cluster.nodes,
): Promise<readonly NodeId[]> {
  const views = await viewsOf(cluster, among, "leader");
  const leaders = [...views].filter(([, { leader }]) => leader === true);
  const highestTerm = Math.max(...leaders.map(([, view]) => termOf(view)));
  return leaders.filter(([, view]) => termOf(view) === highestTerm).map(([node]) => node);
}

function termOf({ term }: NodeView): number {
  return typeof term === "number" ? term : Number.NEGATIVE_INFINITY;
}

/** The leaders, if the target depends on them. For other targets, no node is queried. */
export async function leadersFor(
  target: NodeTarget,
  cluster: Cluster,
  among = cluster.nodes,
): Promise<readonly NodeId[]> {
  return needsLeader(target) || target === "followers" ? findLeaders(cluster, among) : [];
}

export interface Choice {
  /** In cluster order. */
  readonly nodes: readonly NodeId[];
  /** A note on how the nodes were chosen, for the record's description. */
  readonly remark: string | null;
}

export interface ChooseNodesOptions {
  readonly target: NodeTarget;
  /** The nodes that the target selects from: all nodes, or those of a role. */
  readonly nodes: readonly NodeId[];
  readonly leaders: readonly NodeId[];
  /** The candidate nodes, in order of preference. */
  readonly order: readonly NodeId[];
  /** Nodes that no majority depends on, however the membership changes. Default: none. */
  readonly dispensable?: readonly NodeId[];
  readonly canHit: (node: NodeId) => boolean;
  /** The maximum number of nodes to choose. Also applies to `leaders`. */
  readonly atMost: number;
}

/** Chooses the nodes to inject a fault on. It is synchronous, so the caller can take them before another lane does. */
export function chooseNodes(options: ChooseNodesOptions): Choice {
  const { target, nodes, leaders, order, canHit, atMost, dispensable = [] } = options;
  if (target === "leader" || target === "leaders") {
    const remark = leaders.length === 0 ? NO_LEADER : null;
    const hit = order.filter((node) => leaders.includes(node) && canHit(node));
    const chosen = hit.slice(0, target === "leader" ? Math.min(1, atMost) : atMost);
    return { nodes: nodes.filter((node) => chosen.includes(node)), remark };
  }
  const wanted = Math.min(atMost, targetSize(target, nodes.length));
  const candidates = order.filter((node) => canHit(node) && !leaders.includes(node));
  // `one` must be survivable. With three nodes, only two may be members, and neither can be lost.
  const first =
    target === "one" && nodes.length === 3
      ? candidates.filter((node) => dispensable.includes(node))
      : [];
  const chosen = new Set([...first, ...candidates].slice(0, wanted));
  const shortfall =
    chosen.size === 0 ? "no eligible node" : `only ${chosen.size} of ${wanted} nodes were eligible`;
  return {
    nodes: nodes.filter((node) => chosen.has(node)),
    remark: chosen.size < wanted ? shortfall : null,
  };
}
