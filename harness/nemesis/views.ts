import type { Cluster } from "../cluster/cluster.ts";
import type { NodeId } from "../core/ids.ts";
import type { NodeView } from "../node/program.ts";

/** The state that each running node reports about itself. Nodes that do not respond are omitted. */
export async function viewsOf(
  cluster: Cluster,
  nodes = cluster.nodes,
  part?: "leader",
): Promise<ReadonlyMap<NodeId, NodeView>> {
  const running = nodes.filter((node) => cluster.processes.state(node) === "running");
  const views = await Promise.all(running.map((node) => cluster.inspect(node, part)));
  const byNode = new Map<NodeId, NodeView>();
  for (const [position, node] of running.entries()) {
    const view = views[position] ?? null;
    if (view !== null) byNode.set(node, view);
  }
  return byNode;
}
