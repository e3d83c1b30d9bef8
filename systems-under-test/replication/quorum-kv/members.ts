import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";

/** The nodes that store data. The list with the higher epoch wins, and the author's name breaks ties. */
export type Members = {
  readonly epoch: number;
  /** The node that made the change. */
  readonly by: NodeId;
  readonly nodes: readonly NodeId[];
};

export const membersSchema: z.ZodType<Members> = z.object({
  epoch: z.number().int().nonnegative(),
  by: z.string(),
  nodes: z.array(z.string()).min(1).readonly(),
});

export function isNewer(left: Members, right: Members): boolean {
  if (left.epoch !== right.epoch) return left.epoch > right.epoch;
  return left.by > right.by;
}

/** The first `count` nodes in numeric order, or all nodes if `count` is null. */
export function firstMembers(nodes: readonly NodeId[], count: number | null): readonly NodeId[] {
  return [...nodes].sort((a, b) => numberOf(a) - numberOf(b)).slice(0, count ?? undefined);
}

function numberOf(node: NodeId): number {
  return Number.parseInt(node.slice(1), 10);
}
