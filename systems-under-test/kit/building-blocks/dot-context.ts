import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import {
  countOf,
  EMPTY_VECTOR,
  mergeVectors,
  type VersionVector,
  versionVectorSchema,
} from "./version-vector.ts";

/** Identifies an event by its node and that node's event count, starting at 1. */
export type Dot = readonly [node: NodeId, count: number];

/**
 * An exact set of events that can have gaps: all events up to `vector`, plus `dots` (Almeida, Shoker, Baquero, "Delta
 * state replicated data types", 2018). A version vector alone would also cover the gaps, and an update that is wrongly
 * treated as seen gets lost. It is plain JSON, and equal sets have equal JSON.
 */
export type DotContext = {
  readonly vector: VersionVector;
  /** Sorted. Excludes every dot that `vector` covers or that directly follows it. */
  readonly dots: readonly Dot[];
};

export const dotSchema: z.ZodType<Dot> = z.tuple([z.string(), z.number().int().positive()]);

export const dotContextSchema: z.ZodType<DotContext> = z
  .object({ vector: versionVectorSchema, dots: z.array(dotSchema) })
  .transform(({ vector, dots }) => compact(vector, dots));

export const EMPTY_CONTEXT: DotContext = { vector: EMPTY_VECTOR, dots: [] };

export function hasSeen({ vector, dots }: DotContext, [node, count]: Dot): boolean {
  if (count <= countOf(vector, node)) return true;
  return dots.some((dot) => dot[0] === node && dot[1] === count);
}

export function withDots({ vector, dots }: DotContext, more: readonly Dot[]): DotContext {
  return compact(vector, [...dots, ...more]);
}

/** The union of two contexts. Returns `left` itself if `right` adds nothing. */
export function mergeContexts(left: DotContext, right: DotContext): DotContext {
  const vector = mergeVectors(left.vector, right.vector);
  const hasNewEvents = vector !== left.vector || right.dots.some((dot) => !hasSeen(left, dot));
  return hasNewEvents ? compact(vector, [...left.dots, ...right.dots]) : left;
}

/**
 * The next dot of a node. It is unique only if the context holds all of that node's earlier events. A node that forgets
 * one (by acknowledging a write before it is durable) reuses the dot, and one of the two events is lost.
 */
export function nextDot({ vector, dots }: DotContext, node: NodeId): Dot {
  let last = countOf(vector, node);
  for (const [other, count] of dots) if (other === node) last = Math.max(last, count);
  return [node, last + 1];
}

/** Ascending by node, then by count. */
export function compareDots(left: Dot, right: Dot): number {
  if (left[0] !== right[0]) return left[0] < right[0] ? -1 : 1;
  return left[1] - right[1];
}

function compact(vector: VersionVector, dots: readonly Dot[]): DotContext {
  const grown = { ...vector };
  const beyond: Dot[] = [];
  for (const dot of [...dots].sort(compareDots)) {
    const [node, count] = dot;
    const last = countOf(grown, node);
    if (count <= last) continue;
    if (count === last + 1) grown[node] = count;
    else if (beyond.length === 0 || compareDots(beyond.at(-1) as Dot, dot) !== 0) beyond.push(dot);
  }
  return { vector: grown, dots: beyond };
}
