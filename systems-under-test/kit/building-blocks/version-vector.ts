import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";

/**
 * The number of known events per node (Parker et al. 1983), as plain JSON. A missing node counts as 0 and zeros are
 * never stored, so equal vectors have equal JSON.
 */
export type VersionVector = Readonly<Record<NodeId, number>>;

export const versionVectorSchema: z.ZodType<VersionVector> = z.record(
  z.string(),
  z.number().int().positive(),
);

export const EMPTY_VECTOR: VersionVector = {};

/** Whether `left` includes every event of `right`. */
export function covers(left: VersionVector, right: VersionVector): boolean {
  return Object.entries(right).every(([node, count]) => countOf(left, node) >= count);
}

/** The pointwise maximum. Returns `left` itself if `right` adds nothing. */
export function mergeVectors(left: VersionVector, right: VersionVector): VersionVector {
  let merged: Record<NodeId, number> | null = null;
  for (const [node, count] of Object.entries(right)) {
    if (count <= countOf(left, node)) continue;
    merged ??= { ...left };
    merged[node] = count;
  }
  return merged ?? left;
}

/** Adds one event of `node`. */
export function increment(vector: VersionVector, node: NodeId): VersionVector {
  return { ...vector, [node]: countOf(vector, node) + 1 };
}

export function countOf(vector: VersionVector, node: NodeId): number {
  return vector[node] ?? 0;
}
