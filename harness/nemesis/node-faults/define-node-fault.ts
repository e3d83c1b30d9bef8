import type { Fault } from "../fault.ts";
import { startAndStop } from "../fault-nemesis.ts";
import { firstNodeTargets, NODE_TARGETS, withBothLeaderTargets } from "../targets.ts";
import { type NodeFaultName, NodeFaultNemesis, type NodeFaultType } from "./node-fault-nemesis.ts";
import { NODE_FAULT_SHRINKING } from "./node-fault-shrinking.ts";

export type { NodeFaultType } from "./node-fault-nemesis.ts";

/** For faults that must leave at least one node reachable. */
export const NOT_ALL = NODE_TARGETS.filter((target) => target !== "all");
export const AT_MOST_A_MINORITY = NOT_ALL.filter((target) => target !== "majority");

/** Defines a fault that injects a node fault on nodes and later heals it. */
export function defineNodeFault<Name extends NodeFaultName>(
  nodeFault: NodeFaultType<Name>,
): NodeFaultType<Name> & Fault {
  const { name, targets = NODE_TARGETS } = nodeFault;
  return {
    ...nodeFault,
    targets,
    otherTargets: withBothLeaderTargets(targets),
    firstTargets: firstNodeTargets(targets),
    ...startAndStop(name),
    shrinking: NODE_FAULT_SHRINKING,
    create: (context) => new NodeFaultNemesis(nodeFault, context),
  };
}
