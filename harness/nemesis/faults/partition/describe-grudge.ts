import type { Grudge } from "../../../cluster/cluster.ts";
import type { NodeId } from "../../../core/ids.ts";
import { type Partition, splitBetween } from "./grudges.ts";

/**
 * Adds the affected nodes and a description to a grudge. A split into two groups is described as `{n1 n2} | {n3 n4
 * n5}`. Any other grudge is described by the messages that each node drops.
 * @returns null if the grudge blocks no links.
 */
export function describedGrudge(nodes: readonly NodeId[], grudge: Grudge): Partition | null {
  const dropping = nodes.filter((node) => (grudge.get(node)?.size ?? 0) > 0);
  const [first] = dropping;
  if (first === undefined) return null;
  const split = splitBetween(nodes, smallerSide(nodes, grudge.get(first) ?? new Set()));
  if (split !== null && blockSameLinks(nodes, split.grudge, grudge)) return split;
  const views = dropping.map(
    (node) => `${node} drops messages from ${[...(grudge.get(node) ?? [])].join(" ")}`,
  );
  return { grudge, nodes: dropping, description: views.join(", ") };
}

function smallerSide(nodes: readonly NodeId[], side: ReadonlySet<NodeId>): ReadonlySet<NodeId> {
  if (2 * side.size <= nodes.length) return side;
  return new Set(nodes.filter((node) => !side.has(node)));
}

function blockSameLinks(nodes: readonly NodeId[], left: Grudge, right: Grudge): boolean {
  return nodes.every((to) =>
    nodes.every(
      (from) => (left.get(to)?.has(from) ?? false) === (right.get(to)?.has(from) ?? false),
    ),
  );
}
