import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";

/** A Lamport timestamp (Lamport 1978): a counter above those of all causally earlier events, and its node. */
export type LamportTime = { readonly counter: number; readonly node: NodeId };

export const lamportTimeSchema: z.ZodType<LamportTime> = z.object({
  counter: z.number().int().nonnegative(),
  node: z.string(),
});

/** Earlier than every timestamp that a node generates. */
export const LAMPORT_START: LamportTime = { counter: 0, node: "" };

/** A timestamp for a new event at `node` that is later than all `known` timestamps. */
export function nextLamportTime(node: NodeId, ...known: readonly LamportTime[]): LamportTime {
  return { counter: 1 + known.reduce((most, { counter }) => Math.max(most, counter), 0), node };
}

/** A total order: negative if `left` is earlier. Node names break ties. */
export function compareLamportTimes(left: LamportTime, right: LamportTime): number {
  if (left.counter !== right.counter) return left.counter - right.counter;
  if (left.node === right.node) return 0;
  return left.node < right.node ? -1 : 1;
}
