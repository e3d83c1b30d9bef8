import type { NodeId } from "../core/ids.ts";
import { faultableNodes } from "../core/plans/plan.ts";
import type { Case } from "./case.ts";

/** The initial voting members. A majority of them must be healthy for the system to be available. */
export function votersOf({ plan, system }: Pick<Case, "plan" | "system">): readonly NodeId[] {
  const nodes = faultableNodes(plan);
  return system.votersOf?.(nodes, plan.settings) ?? nodes;
}
