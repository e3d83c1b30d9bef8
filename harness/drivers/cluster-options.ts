import type { NodesFolder } from "../cluster/driver.ts";
import { isClientFault } from "../core/faults/fault-types.ts";
import type { Plan } from "../core/plans/plan.ts";
import { deriveSeed } from "../core/random.ts";
import { createRealClock } from "../core/time/real-clock.ts";

/** The options of a cluster of real nodes that follow from the plan, with a new clock. */
export function clusterOptionsOf(plan: Plan, folder: NodesFolder) {
  const { bugs, nodes, partitionPorts, seed, settings } = plan;
  const { duplicatePpm, latency, lossPpm, reorderPpm } = plan;
  return {
    nodes,
    partitionPorts,
    hasClientProxy: plan.faults.some(isClientFault),
    clock: createRealClock(),
    dataRoot: folder.nodesPath,
    program: { bugs, settings },
    seed: deriveSeed(seed, "cluster"),
    linkConditions: { latency, lossPpm, duplicatePpm, reorderPpm },
  };
}
