import type { Body } from "../../../harness/node/message.ts";
import type { Env, Request } from "../../../harness/node/program.ts";
import type { Entry } from "./entry.ts";

interface PendingChange {
  readonly term: number;
  readonly request: Request;
}

/**
 * The unanswered requests that this node appended to its log as leader, by log index.
 *
 * Error 11 means that a write definitely did not happen. A deposed leader cannot send it when it steps down, because
 * the entry may be on a majority. Nor can it when a later leader truncates the entry. As in Figure 8 of the Raft paper:
 * S1 leads term 2 and replicates index 2 to S2. S5 leads term 3, overwrites index 2 on S1, and crashes. S2 still has
 * the entry, wins term 4 with the votes of S3 and S4, and commits it. A write has definitely failed only once another
 * entry is committed at its index (State Machine Safety). Until then the client gets no reply.
 */
export class PendingChanges {
  readonly #env: Env;
  readonly #byIndex = new Map<number, PendingChange[]>();
  /** The pending request IDs of each client. */
  readonly #ids = new Map<string, Set<number>>();

  constructor(env: Env) {
    this.#env = env;
  }

  /** Whether a copy of this request is pending. A duplicate must not get a reply that is wrong for the original. */
  has(request: Request): boolean {
    return this.#ids.get(request.client)?.has(request.id) ?? false;
  }

  /** Entries with the same index but different terms can be pending at the same time. */
  add({ index, term }: Entry, request: Request): void {
    const waiting = this.#byIndex.get(index) ?? [];
    this.#byIndex.set(index, [...waiting, { term, request }]);
    const ids = this.#ids.get(request.client);
    if (ids) ids.add(request.id);
    else this.#ids.set(request.client, new Set([request.id]));
  }

  /** Answers the requests at the index of a committed entry. `reply` is the state machine's result. */
  settle(entry: Entry, reply: Body | null): void {
    const waiting = this.#byIndex.get(entry.index);
    if (!waiting) return;
    this.#byIndex.delete(entry.index);
    for (const { term, request } of waiting) {
      this.#forget(request);
      if (term !== entry.term) this.#env.reply(request, SUPERSEDED);
      else if (reply) this.#env.reply(request, reply);
    }
  }

  /**
   * Drops the requests up to `index` without a reply, because a snapshot does not show which of those entries
   * committed.
   */
  forgetUpTo(index: number): void {
    for (const [at, waiting] of this.#byIndex) {
      if (at > index) continue;
      this.#byIndex.delete(at);
      for (const { request } of waiting) this.#forget(request);
    }
  }

  /** For the bug `fail-on-step-down`: reports all pending requests as definitely failed. */
  failAll(): void {
    for (const waiting of this.#byIndex.values()) {
      for (const { request } of waiting) this.#env.reply(request, SUPERSEDED);
    }
    this.#byIndex.clear();
    this.#ids.clear();
  }

  #forget({ client, id }: Request): void {
    const ids = this.#ids.get(client);
    ids?.delete(id);
    if (ids?.size === 0) this.#ids.delete(client);
  }
}

const SUPERSEDED: Body = {
  type: "error",
  code: 11,
  text: "leadership was lost and another entry committed in place of this one",
};
