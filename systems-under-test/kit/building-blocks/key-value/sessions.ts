import type { Body } from "../../../../harness/node/message.ts";

/** When there are more clients than this, the least recently used session is evicted. */
const SESSION_LIMIT = 10_000;

export interface Session {
  readonly client: string;
  readonly id: number;
  readonly reply: Body;
}

interface SessionEntry {
  readonly client: string;
  id: number;
  reply: Body;
  /** The value of the use counter when the session was last used. */
  usedAt: number;
}

/**
 * Each client's latest request and its reply. This is part of the replicated state, so a request that appears twice in
 * the log is executed once (Raft dissertation, section 6.3). Clients use increasing request IDs.
 *
 * The least-recently-used order is replicated state too. Sessions record their last use and are sorted on demand,
 * because deleting and reinserting a map entry on every use costs more than the command itself.
 */
export class Sessions {
  readonly #sessions = new Map<string, SessionEntry>();
  #uses = 0;

  /**
   * Executes request `id` of `client` at most once. A duplicate gets the cached reply, or null if the client has since
   * sent a later request and the reply is gone.
   */
  once(client: string, id: number, execute: () => Body): Body | null {
    const last = this.#sessions.get(client);
    if (last === undefined) {
      const reply = execute();
      this.add({ client, id, reply });
      if (this.#sessions.size > SESSION_LIMIT) this.#evictLeastRecent();
      return reply;
    }
    if (id < last.id) return null;
    if (id !== last.id) {
      last.reply = execute();
      last.id = id;
    }
    last.usedAt = this.#uses++;
    return last.reply;
  }

  /** The cached reply if this was the client's latest request, otherwise null. Does not count as a use. */
  replyTo(client: string, id: number): Body | null {
    const last = this.#sessions.get(client);
    return last?.id === id ? last.reply : null;
  }

  /** Least recently used first. The order is part of the state. */
  all(): readonly Session[] {
    const inOrder = [...this.#sessions.values()].sort((a, b) => a.usedAt - b.usedAt);
    return inOrder.map(({ client, id, reply }) => ({ client, id, reply }));
  }

  clear(): void {
    this.#sessions.clear();
  }

  /** Adds a session as the most recently used. Restore sessions in the order of {@link Sessions.all}. */
  add({ client, id, reply }: Session): void {
    this.#sessions.set(client, { client, id, reply, usedAt: this.#uses++ });
  }

  #evictLeastRecent(): void {
    let oldest: SessionEntry | null = null;
    for (const session of this.#sessions.values())
      if (oldest === null || session.usedAt < oldest.usedAt) oldest = session;
    if (oldest) this.#sessions.delete(oldest.client);
  }
}
