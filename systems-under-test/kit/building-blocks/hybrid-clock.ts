import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";

/**
 * A hybrid logical clock value (Kulkarni et al., "Logical physical clocks", 2014, figure 5). `wallMs` is the highest
 * wall-clock time known to the event, and `logical` orders events with the same `wallMs`. An event is later than all of
 * its causes, and `wallMs` is never further from true time than the worst clock.
 */
export type HybridTime = { readonly wallMs: number; readonly logical: number };

/** The node ID makes every timestamp unique. */
export type HybridTimestamp = HybridTime & { readonly node: NodeId };

const hybridTimeShape = {
  wallMs: z.number().int(),
  logical: z.number().int().nonnegative(),
};

export const hybridTimestampSchema: z.ZodType<HybridTimestamp> = z.object({
  ...hybridTimeShape,
  node: z.string(),
});

export const HYBRID_START: HybridTime = { wallMs: 0, logical: 0 };

/** Advances the clock for a local event or a sent message. */
export function tick(last: HybridTime, nowMs: number): HybridTime {
  if (nowMs > last.wallMs) return { wallMs: nowMs, logical: 0 };
  return { wallMs: last.wallMs, logical: last.logical + 1 };
}

/**
 * Advances the clock for a received message with the time `other`.
 * @param maxDriftMs how far `other` may be ahead of the local wall clock. Without this limit, one node whose clock
 * jumps forward would permanently pull all other clocks with it.
 * @returns null if `other` is too far ahead. The caller should then reject the message.
 */
export function receive(
  last: HybridTime,
  other: HybridTime,
  nowMs: number,
  maxDriftMs: number,
): HybridTime | null {
  if (other.wallMs - nowMs > maxDriftMs) return null;
  const wallMs = Math.max(last.wallMs, other.wallMs, nowMs);
  const logical = Math.max(
    last.wallMs === wallMs ? last.logical + 1 : 0,
    other.wallMs === wallMs ? other.logical + 1 : 0,
  );
  return { wallMs, logical };
}

/** A total order: negative when the left one is earlier. */
export function compareTimestamps(left: HybridTimestamp, right: HybridTimestamp): number {
  if (left.wallMs !== right.wallMs) return left.wallMs - right.wallMs;
  if (left.logical !== right.logical) return left.logical - right.logical;
  if (left.node === right.node) return 0;
  return left.node < right.node ? -1 : 1;
}
