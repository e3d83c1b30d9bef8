import { z } from "zod";
import type { NodeId } from "../../../../harness/core/ids.ts";
import {
  countOf,
  mergeVectors,
  type VersionVector,
  versionVectorSchema,
} from "../version-vector.ts";
import type { Crdt } from "./crdt.ts";

export type GCounterOp = { readonly f: "add"; readonly delta: number };

/** A grow-only counter: each replica keeps its own count, and the value is their sum. */
export const gCounter: Crdt<VersionVector, GCounterOp, number> = {
  empty: {},
  apply: (state, { delta }, replica) => addTo(state, replica, delta),
  merge: mergeVectors,
  value: total,
  context: () => null,
  stateSchema: versionVectorSchema,
  opSchema: z.object({ f: z.literal("add"), delta: z.number().int().nonnegative() }),
};

/** Adds `delta` to a replica's count. A delta of 0 creates no entry, so that equal states have equal JSON. */
export function addTo(counts: VersionVector, replica: NodeId, delta: number): VersionVector {
  return delta === 0 ? counts : { ...counts, [replica]: countOf(counts, replica) + delta };
}

export function total(counts: VersionVector): number {
  return Object.values(counts).reduce((sum, count) => sum + count, 0);
}
