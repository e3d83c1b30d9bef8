import type { z } from "zod";
import { explicitNodesSchema } from "../core/faults/explicit-values.ts";
import type { NodeId } from "../core/ids.ts";
import type { Json } from "../core/values/json.ts";

/** How to reduce the explicit value of a fault's start operation. */
export interface Shrinking<Value = Json> {
  /** Keeps only the parts whose nodes are all kept. Null if nothing remains. */
  on(value: Value, isKept: (node: NodeId) => boolean): Json;
  /** The number of parts, such as nodes or links. Each smaller variant has fewer. */
  size(value: Value): number;
  /** A few smaller variants. The list is not exhaustive. */
  smaller(value: Value): readonly Json[];
}

/** Applies `typed` to values of this schema. Any other value, such as one that only names a target, is left as it is. */
export function shrinkingOf<Value>(schema: z.ZodType<Value>, typed: Shrinking<Value>): Shrinking {
  const parsed = <Result>(
    value: Json,
    use: (value: Value) => Result,
    otherwise: Result,
  ): Result => {
    const result = schema.safeParse(value);
    return result.success ? use(result.data) : otherwise;
  };
  return {
    on: (value, isKept) => parsed(value, (it) => typed.on(it, isKept), value),
    size: (value) => parsed(value, typed.size, 1),
    smaller: (value) => parsed(value, typed.smaller, []),
  };
}

/** Each way to remove one of several items. */
export function withOneLess<Item>(items: readonly Item[]): readonly (readonly Item[])[] {
  return items.length < 2 ? [] : items.map((_, at) => items.toSpliced(at, 1));
}

/** For faults whose explicit value is a list of nodes. */
export const NODE_SHRINKING: Shrinking = shrinkingOf(explicitNodesSchema, {
  on: ({ nodes: all, seeds, ...rest }, isKept) => {
    const nodes = all.filter(isKept);
    const kept = Object.entries(seeds ?? {}).filter(([node]) => nodes.includes(node));
    return nodes.length === 0
      ? null
      : { nodes, ...rest, ...(seeds && { seeds: Object.fromEntries(kept) }) };
  },
  size: ({ nodes }) => nodes.length,
  smaller: (value) =>
    withOneLess(value.nodes).map((kept) => NODE_SHRINKING.on(value, (node) => kept.includes(node))),
});
