import type { Json } from "../../../harness/core/values/json.ts";

/**
 * One-shot watches on znodes. Notifications are attached to the client's next response, so the client learns of a
 * change before it sees any later state.
 */
export class Watches {
  readonly #watchers = new Map<string, Set<string>>();
  readonly #pending = new Map<string, string[]>();
  /** Notifications held back by one response, for the bug `data-before-watch`. Null without that bug. */
  readonly #late: Map<string, string[]> | null;

  constructor(isLate: boolean) {
    this.#late = isLate ? new Map() : null;
  }

  add(path: string, client: string): void {
    this.#watchers.set(path, (this.#watchers.get(path) ?? new Set()).add(client));
  }

  /** Fires the watches on znodes that were created, changed or deleted, or whose children changed. */
  onTouched(paths: Iterable<string>): void {
    for (const path of paths) {
      for (const client of this.#watchers.get(path) ?? [])
        this.#pending.set(client, [...(this.#pending.get(client) ?? []), path]);
      this.#watchers.delete(path);
    }
  }

  /** Removes and returns the client's pending notifications, as fields for its response. */
  take(client: string): { readonly changed?: Json } {
    const pending = this.#pending.get(client);
    this.#pending.delete(client);
    const changed = this.#late === null ? pending : this.#late.get(client);
    if (pending !== undefined) this.#late?.set(client, pending);
    else this.#late?.delete(client);
    return changed === undefined ? {} : { changed };
  }
}
