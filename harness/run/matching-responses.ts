import type { Case } from "./case.ts";

/**
 * The number of matching responses that a client needs if it sends each request to all nodes, and so belongs to neither
 * side of a partition. Null if a client talks to a single node.
 */
export function matchingResponsesNeeded({
  plan,
  system,
}: Pick<Case, "plan" | "system">): number | null {
  return system.answersWanted?.(plan.nodes.length, plan.settings) ?? null;
}
