import { perform } from "../../harness/client/exchange.ts";
import type { LeaderSeeker } from "../../harness/client/leader-seeker.ts";
import type { Completion } from "../../harness/core/history/op.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";

/**
 * Creates each list with a `write` when `cas` cannot: Maelstrom's services support `create_if_not_exists`, but tested
 * programs need not. A second `write` could erase elements, so it is sent only if the first definitely failed.
 */
export class Creations {
  readonly #begun = new Map<string, Promise<Completion | null>>();
  /** The elements that clients have tried to enqueue. */
  readonly elements = new Set<Json>();

  /** Resolves to null if the list exists or may exist soon, and otherwise to the failure. */
  make(key: Json, leader: LeaderSeeker): Promise<Completion | null> {
    const name = canonicalJson(key);
    const creation = this.#begun.get(name) ?? this.#write(name, key, leader);
    this.#begun.set(name, creation);
    return creation;
  }

  async #write(name: string, key: Json, leader: LeaderSeeker): Promise<Completion | null> {
    const request = { type: "write", key, value: [] };
    const completion = await perform(leader, { request, changesState: true });
    if (completion.type !== "fail") return null;
    this.#begun.delete(name);
    return completion;
  }
}
