import type { Fault } from "../fault.ts";
import { NODE_SHRINKING } from "../shrinking.ts";
import { firstNodeTargets, NODE_TARGETS, withBothLeaderTargets } from "../targets.ts";
import { type ProcessFault, ProcessNemesis } from "./process-nemesis.ts";

export type { ProcessFault } from "./process-nemesis.ts";

/** Defines a fault that kills or pauses node processes. */
export function processFault(fault: ProcessFault): ProcessFault & Fault {
  return {
    ...fault,
    deposes: true,
    otherTargets: withBothLeaderTargets(fault.targets),
    firstTargets: firstNodeTargets(fault.targets),
    start: fault.name,
    shrinking: NODE_SHRINKING,
    create: (context) => new ProcessNemesis(fault, context),
  };
}

/** Shared properties of faults that kill a node. */
export const KILLING_FAULT = {
  targets: NODE_TARGETS,
  leaves: "down",
  healedLabel: "restarted",
  canHit: ["running", "paused"],
  over: ["pause", "disk-error", "disk-slow"],
  keepsToMinority: false,
  awaitsWrites: false,
  /** If the node is up, an earlier attempt restarted it but it never became ready, so kill it first. */
  async heal({ processes }, node) {
    if (processes.state(node) !== "down") await processes.kill(node);
    return processes.restart(node);
  },
} as const satisfies Partial<ProcessFault>;

/** Shared properties of faults that pause a node. */
export const PAUSING_FAULT = {
  targets: NODE_TARGETS,
  canHit: ["running"],
  over: [],
  keepsToMinority: false,
  awaitsWrites: false,
} as const satisfies Partial<ProcessFault>;
