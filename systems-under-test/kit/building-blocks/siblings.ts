import { z } from "zod";
import type { NodeId } from "../../../harness/core/ids.ts";
import type { Json } from "../../../harness/core/values/json.ts";
import {
  compareDots,
  type Dot,
  type DotContext,
  dotContextSchema,
  dotSchema,
  EMPTY_CONTEXT,
  hasSeen,
  mergeContexts,
  nextDot,
  withDots,
} from "./dot-context.ts";
import { jsonSchema } from "./json-schema.ts";

/** A value with the event that wrote it. */
type Sibling = { readonly dot: Dot; readonly value: Json };

/**
 * A multi-value register: it keeps concurrent writes as siblings until a write that has seen them replaces them. Each
 * value has its own dot, so two clients that write through one node with the same context leave two values, and a
 * replaced value never returns. With one version vector entry per node, such writes would overwrite each other or
 * multiply without bound ("sibling explosion"; Preguica et al., "Dotted version vectors", 2010).
 */
export type Siblings = {
  /** All known writes, including replaced ones. */
  readonly context: DotContext;
  /** Ascending by dot. */
  readonly siblings: readonly Sibling[];
};

export const siblingsSchema: z.ZodType<Siblings> = z.object({
  context: dotContextSchema,
  siblings: z.array(z.object({ dot: dotSchema, value: jsonSchema })),
});

export const NO_SIBLINGS: Siblings = { context: EMPTY_CONTEXT, siblings: [] };

export interface SiblingWrite {
  readonly value: Json;
  /** The context returned by the writer's last read or write, or {@link EMPTY_CONTEXT} if it has seen nothing. */
  readonly context: DotContext;
}

export interface Written {
  readonly state: Siblings;
  /** The writer's new context: its old context plus this write. It excludes the node's other siblings. */
  readonly context: DotContext;
}

/**
 * Replaces exactly the siblings that the writer has seen.
 * @param node the node that assigns the dot. `state` must hold all its events for this key: see {@link nextDot}.
 */
export function writeSibling(
  state: Siblings,
  { value, context }: SiblingWrite,
  node: NodeId,
): Written {
  const known = mergeContexts(state.context, context);
  const dot = nextDot(known, node);
  const unseen = state.siblings.filter((sibling) => !hasSeen(context, sibling.dot));
  return {
    state: { context: withDots(known, [dot]), siblings: inOrder([...unseen, { dot, value }]) },
    context: withDots(context, [dot]),
  };
}

/**
 * Keeps a sibling that one side lacks, unless that side has seen it and therefore replaced it. Returns `left` itself if
 * `right` adds nothing.
 */
export function mergeSiblings(left: Siblings, right: Siblings): Siblings {
  const inRight = new Set(right.siblings.map(({ dot }) => dot.join()));
  const kept = left.siblings.filter(
    ({ dot }) => inRight.has(dot.join()) || !hasSeen(right.context, dot),
  );
  const added = right.siblings.filter(({ dot }) => !hasSeen(left.context, dot));
  const context = mergeContexts(left.context, right.context);
  const isSame = context === left.context && kept.length === left.siblings.length;
  return isSame && added.length === 0 ? left : { context, siblings: inOrder([...kept, ...added]) };
}

export function siblingValues({ siblings }: Siblings): readonly Json[] {
  return siblings.map(({ value }) => value);
}

function inOrder(siblings: readonly Sibling[]): readonly Sibling[] {
  return [...siblings].sort((a, b) => compareDots(a.dot, b.dot));
}
