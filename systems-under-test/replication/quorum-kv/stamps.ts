import { z } from "zod";

/**
 * A write timestamp: a time (clock milliseconds or ABD's counter), a counter, and the writer's tag. The tag is the node
 * and its boot number (`n2.3`), so timestamps are unique even if a node restarts with its clock set back.
 */
export type Stamp = readonly [time: number, count: number, tag: string];

export const stampSchema = z
  .tuple([z.number().nonnegative(), z.number().int().nonnegative(), z.string()])
  .readonly();

/** Negative when `left` is the older one. */
export function compareStamps(left: Stamp, right: Stamp): number {
  if (left[0] !== right[0]) return left[0] - right[0];
  if (left[1] !== right[1]) return left[1] - right[1];
  if (left[2] === right[2]) return 0;
  return left[2] < right[2] ? -1 : 1;
}
