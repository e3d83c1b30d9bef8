/** Frequent snapshots, so that briefly absent nodes need one and retried requests span one. */
const FREQUENT_SNAPSHOTS = { "snapshot-every": "20" };

/** Bugs in snapshots and in the client session table that they include. */
export const SNAPSHOT_BUGS = [
  /**
   * The follower treats the unknown term as a match. Raft paper, section 7: a snapshot keeps the last included term "to
   * support the AppendEntries consistency check". Voting needs it too when the log is empty.
   */
  {
    name: "snapshot-without-term",
    summary: "an installed snapshot is stored without the term of its last entry",
    found: { seed: 12, as: "commit-agreement" },
    settings: FREQUENT_SNAPSHOTS,
  },
  /**
   * A node that restores a snapshot between two copies of a request executes both. Client sessions are part of the
   * replicated state (Raft dissertation, section 6.3).
   */
  {
    name: "snapshot-without-sessions",
    summary: "snapshots omit the client session table, so a retried request can be executed twice",
    found: { seed: 3, as: "state-machine-safety" },
    settings: FREQUENT_SNAPSHOTS,
  },
  /**
   * The restarted node's state diverges from the others'. The session table must be rebuilt like all other state (Raft
   * dissertation, section 6.3).
   */
  {
    name: "forget-sessions",
    summary: "a restarted node replays its log without deduplicating client requests",
    found: { seed: 3, as: "state-machine-safety" },
  },
  /** Raft paper, Figure 13: a follower resets its state machine with the snapshot. Without deletes, a merge has the same effect. */
  {
    name: "snapshot-keeps-deleted",
    summary: "an installed snapshot is merged into the old state, so deleted keys return",
    found: { seed: 8, as: "nonlinearizable" },
    settings: FREQUENT_SNAPSHOTS,
    workload: "ranges",
  },
] as const;
