/** The planted bugs of lock-service, each with its source. */
export const LOCK_BUGS = [
  /**
   * ShedLock released locks without checking the owner (https://github.com/lukas-krecan/ShedLock/issues/2583). The
   * Redis documentation warns against this.
   */
  {
    name: "release-without-owner-check",
    summary: "a client releases a lock that has expired and now belongs to another client",
    settings: { kind: "lease" },
  },
  /** Redis with `appendfsync everysec` replies before it syncs ("Distributed Locks with Redis", on crash recovery). */
  {
    name: "grant-before-sync",
    summary: "a lock is granted before it is synced to disk, so a power loss releases it",
    settings: { kind: "lease", "lease-ms": "1500" },
    faults: ["power-loss"],
  },
  /** Oxia nodes forgot the epoch with which they had been fenced (https://github.com/oxia-db/oxia/pull/87). */
  {
    name: "token-not-persisted",
    summary: "the fencing token counter is kept only in memory, so it resets after a restart",
    settings: { kind: "fenced" },
  },
  /** Wall-clock time can move backward (https://github.com/nextlyhq/nextly/pull/1710). */
  {
    name: "token-from-clock",
    summary: "fencing tokens are wall-clock times, so they decrease when the clock is set back",
    settings: { kind: "fenced" },
    faults: ["clock"],
  },
  /**
   * redlock-py computed the majority from the reachable nodes instead of all nodes
   * (https://github.com/SPSCommerce/redlock-py/pull/6).
   */
  {
    name: "majority-of-the-reachable",
    summary: "a lock needs only a majority of the nodes that respond, not of all nodes",
    found: { seed: 4, as: "overlapping-leases" },
    settings: { kind: "redlock" },
  },
  /** "Distributed Locks with Redis": a node without persistence must wait one lease duration before rejoining. */
  {
    name: "locks-lost-on-restart",
    summary: "a restarted node forgets its locks and immediately grants them again",
    found: { seed: 7, as: "overlapping-leases" },
    settings: { kind: "redlock", "lease-ms": "1500" },
  },
] as const;

export type LockBug = (typeof LOCK_BUGS)[number]["name"];
