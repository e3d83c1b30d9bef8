import { traitsOf } from "../system/node-traits.ts";
import type { Case } from "./case.ts";

/**
 * Whether operation `f` may need every node, so that any fault can block it. The data placement of a third-party system
 * is unknown, so there the workload says which operations may touch all nodes.
 */
export function wantsAllNodes({ system, workload }: Case, f: string): boolean {
  if (traitsOf(system).hasKnownPlacement) return system.servesWhenWhole === "all";
  return workload.wantsAllNodes?.includes(f) ?? false;
}
