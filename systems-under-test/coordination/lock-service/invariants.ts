import type { NodeId } from "../../../harness/core/ids.ts";
import type { LockNode } from "./lock-node.ts";
import type { Lock } from "./lock-table.ts";

/**
 * Checks each node's locks against its own clock, across crashes. `overlapping-leases`: a lock is not granted until the
 * previous lease has expired or been released. `token-went-back`: each holder gets a higher token than the last.
 */
export function createLockInvariants(): {
  observe(node: NodeId, program: LockNode): string | null;
} {
  /** The last granted lock, by node and lock name. */
  const holders = new Map<string, Lock>();
  const isSame = (one: Lock | undefined, other: Lock): boolean =>
    one?.client === other.client && one.id === other.id;
  return {
    observe(node, { table }) {
      if (table === null) return null;
      const { given, kind, returned } = table;
      const back = returned && `${node} ${returned.name}`;
      if (back && isSame(holders.get(back), returned))
        holders.set(back, { ...returned, expiresAtMs: 0 });
      if (given === null) return null;
      const { atMs, lock } = given;
      const name = `${node} ${lock.name}`;
      const before = holders.get(name);
      if (before && isSame(before, lock)) return null;
      holders.set(name, lock);
      if (before === undefined) return null;
      if (kind !== "optimistic" && atMs < before.expiresAtMs)
        return `overlapping-leases: ${node} granted ${lock.name} to ${lock.client} while the lease of ${before.client} had ${before.expiresAtMs - atMs} ms left`;
      if ((kind === "fenced" || kind === "optimistic") && lock.token <= before.token)
        return `token-went-back: ${node} granted ${lock.name} with token ${lock.token} after token ${before.token}`;
      return null;
    },
  };
}
