import {
  type ExplicitPartition,
  explicitPartitionSchema,
} from "../../../core/faults/explicit-values.ts";
import type { NodeId } from "../../../core/ids.ts";
import type { Json } from "../../../core/values/json.ts";
import { shrinkingOf } from "../../shrinking.ts";

/** `to` drops messages from `from`. */
type Link = Readonly<Record<"from" | "to", NodeId>>;

/** Keeps only one node's blocked links, or unblocks one node's incoming links. */
export const PARTITION_SHRINKING = shrinkingOf(explicitPartitionSchema, {
  on: (value, isKept) =>
    grudgeOf(linksOf(value).filter(({ from, to }) => isKept(to) && isKept(from))),
  size: (value) => linksOf(value).length,
  smaller(value) {
    const links = linksOf(value);
    const nodes = [...new Set(links.flatMap(({ from, to }) => [to, from]))];
    const alone = nodes.map((node) => links.filter(({ from, to }) => to === node || from === node));
    const fewer = nodes.map((node) => links.filter(({ to }) => to !== node));
    return [...alone, ...fewer]
      .filter(({ length }) => length > 0 && length < links.length)
      .map(grudgeOf);
  },
});

function linksOf({ grudge }: ExplicitPartition): readonly Link[] {
  return Object.entries(grudge).flatMap(([to, blocked]) => blocked.map((from) => ({ to, from })));
}

function grudgeOf(links: readonly Link[]): Json {
  const grudge: Record<NodeId, readonly NodeId[]> = {};
  for (const { from, to } of links) grudge[to] = [...(grudge[to] ?? []), from];
  return links.length === 0 ? null : { grudge };
}
