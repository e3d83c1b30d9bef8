import type { NodeId } from "../../../../harness/core/ids.ts";
import type { Body } from "../../../../harness/node/message.ts";
import {
  type DotContext,
  dotContextSchema,
  EMPTY_CONTEXT,
  hasSeen,
  mergeContexts,
} from "../../../kit/building-blocks/dot-context.ts";
import type { Key, State } from "../values.ts";
import { goneSiblings, namedChanges } from "./changes-in.ts";
import { isForgettable, knows, type Rules } from "./rules.ts";

interface Change {
  readonly what: string;
  /** The author, if no other node has the change yet. The author may then lose it in a crash and reuse its name. */
  readonly loneAuthor: NodeId | null;
}

/** Records all changes of a run, and which of them writers had seen. */
export class ChangeRegistry {
  readonly #rules: Rules;
  /** By key and name. */
  readonly #changes = new Map<string, Change>();
  /** For each key, all siblings that were in the context of some client's write. */
  readonly #seen = new Map<Key, DotContext>();

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  /** Records the causal context of a client request. */
  begin(key: Key, { context }: Body): void {
    const seen = keepsSiblings(this.#rules) ? dotContextSchema.safeParse(context).data : undefined;
    if (seen) this.#seen.set(key, mergeContexts(this.#seen.get(key) ?? EMPTY_CONTEXT, seen));
  }

  /** Checks that a node replaced `before` with `after` legally (null: no state). Returns a violation or null. */
  put(node: NodeId, key: Key, before: State | null, after: State | null): string | null {
    if (after === null) {
      if (before === null || isForgettable(this.#rules, before)) return null;
      return `state-goes-back: ${node} discarded ${JSON.stringify(before)} for key ${key}`;
    }
    if (before !== null && !knows(this.#rules, after, before))
      return `state-goes-back: ${node} overwrote ${JSON.stringify(before)} with ${JSON.stringify(after)} for key ${key}`;
    return this.#twice(node, key, after) ?? this.#vanished(node, key, before, after);
  }

  #twice(node: NodeId, key: Key, state: State): string | null {
    const { settings, values } = this.#rules;
    for (const { author, name, what } of namedChanges(settings, values, state)) {
      const known = this.#changes.get(`${key} ${name}`);
      const isFirm = known !== undefined && known.loneAuthor !== node;
      if (isFirm && known.what !== what)
        return `name-given-twice: version ${name} of key ${key} is ${what} on ${node} but ${known.what} elsewhere`;
      if (known === undefined || known.loneAuthor !== null)
        this.#changes.set(`${key} ${name}`, { what, loneAuthor: author === node ? node : null });
    }
    return null;
  }

  #vanished(node: NodeId, key: Key, before: State | null, after: State): string | null {
    if (before === null || !keepsSiblings(this.#rules)) return null;
    const seen = this.#seen.get(key) ?? EMPTY_CONTEXT;
    for (const dot of goneSiblings(before, after))
      if (!hasSeen(seen, dot))
        return `sibling-vanished: ${node} dropped sibling ${dot.join(" ")} of key ${key}, which no writer had seen`;
    return null;
  }
}

function keepsSiblings({ settings: { conflict, value } }: Rules): boolean {
  return value === "register" && conflict === "siblings";
}
