import type { NodeId } from "../../core/ids.ts";

/** For each node, the nodes whose messages it does not receive. */
export type BlockedLinks = Readonly<Record<NodeId, readonly NodeId[]>>;

/**
 * Returns the sides of a partition, in the order of `nodes`: groups that are connected in both directions, directly or
 * through other nodes. A partition that leaves all nodes connected, such as a majorities ring, has one side.
 */
export function sidesOf(
  nodes: readonly NodeId[],
  grudge: BlockedLinks,
): readonly (readonly NodeId[])[] {
  const receives = (to: NodeId, from: NodeId): boolean => !(grudge[to]?.includes(from) ?? false);
  const sides: NodeId[][] = [];
  const placed = new Set<NodeId>();
  for (const node of nodes) {
    if (placed.has(node)) continue;
    const side = [node];
    placed.add(node);
    for (const member of side) {
      for (const other of nodes) {
        if (placed.has(other) || !receives(member, other) || !receives(other, member)) continue;
        placed.add(other);
        side.push(other);
      }
    }
    sides.push(nodes.filter((each) => side.includes(each)));
  }
  return sides;
}
