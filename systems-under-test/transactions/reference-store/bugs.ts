/** The planted bugs of reference-store. Each is set to the isolation level that it violates. */
export const REFERENCE_BUGS = [
  /** Two transactions write the same two keys in opposite orders (Adya 1999, G0). */
  {
    name: "dirty-write",
    summary: "each write takes effect immediately and is never rolled back",
    settings: { isolation: "read-uncommitted" },
  },
  {
    name: "no-rollback",
    summary: "the writes of an aborted transaction take effect anyway",
    settings: { isolation: "snapshot-isolation" },
  },
  {
    name: "dirty-read",
    summary: "reads see other transactions' uncommitted writes",
    settings: { isolation: "read-committed" },
  },
  /** RAMP's metadata exists to prevent this (Bailis et al. 2014, section 4). */
  {
    name: "non-atomic-commit",
    summary: "each key of a transaction is committed separately",
    settings: { isolation: "read-atomic" },
    workload: "rw-register",
  },
  {
    name: "forgotten-reads",
    summary:
      "a commit's read dependencies are ignored, so its writes can be visible without their causes",
    settings: { isolation: "causal" },
    workload: "rw-register",
  },
  /** Omits the first-committer-wins rule (Berenson et al. 1995, P4). */
  {
    name: "lost-update",
    summary: "commits do not check for concurrent writes to the same keys",
    settings: { isolation: "snapshot-isolation" },
  },
  {
    name: "unchecked-reads",
    summary: "commits validate the keys that were written but not the keys that were read",
    settings: { isolation: "serializable" },
  },
  {
    name: "stale-snapshot",
    summary: "a transaction can start from a stale snapshot",
    settings: { isolation: "strict-serializable" },
  },
] as const;

export type ReferenceBug = (typeof REFERENCE_BUGS)[number]["name"];
