import { comparePriorities, type Priority } from "./messages.ts";

export type LockMode = "shared" | "exclusive";

/** A transaction that holds or requests locks. */
export interface LockOwner {
  readonly id: string;
  readonly priority: Priority;
  /** Whether it has voted yes, after which its locks cannot be taken away. */
  readonly isPrepared: boolean;
}

/** Shared and exclusive locks on keys. */
export class LockTable {
  readonly #holders = new Map<string, Map<LockOwner, LockMode>>();

  get heldCount(): number {
    return this.#holders.size;
  }

  isHeld(key: string, owner: LockOwner): boolean {
    return this.#holders.get(key)?.has(owner) ?? false;
  }

  /** The other holders whose locks conflict with this request, oldest first. */
  conflicts(key: string, mode: LockMode, owner: LockOwner): readonly LockOwner[] {
    const found: LockOwner[] = [];
    for (const [holder, held] of this.#holders.get(key) ?? [])
      if (holder !== owner && (mode === "exclusive" || held === "exclusive")) found.push(holder);
    return found.sort((left, right) => comparePriorities(left.priority, right.priority));
  }

  /** Call this only if there are no conflicts. A held lock can be upgraded, but is never downgraded. */
  grant(key: string, mode: LockMode, owner: LockOwner): void {
    const holders = this.#holders.get(key) ?? new Map<LockOwner, LockMode>();
    if (holders.get(owner) !== "exclusive") holders.set(owner, mode);
    this.#holders.set(key, holders);
  }

  release(owner: LockOwner): void {
    for (const [key, holders] of this.#holders) {
      holders.delete(owner);
      if (holders.size === 0) this.#holders.delete(key);
    }
  }
}
