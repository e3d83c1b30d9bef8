/** Bugs in replication, the commit rule and durability. */
export const LOG_BUGS = [
  /**
   * Redis syncs this way with `appendfsync everysec`. A quorum that loses the tail of its log loses committed entries:
   * Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018).
   */
  {
    name: "ack-before-sync",
    summary: "log entries are acknowledged immediately but synced to disk only every 300 ms",
    found: { seed: 38, as: "unsafe-election" },
  },
  /**
   * The leader also skips the no-op at the start of its term. A later leader can still overwrite such an entry (Raft
   * paper, section 5.4.2 and Figure 8).
   */
  {
    name: "commit-older-term",
    summary: "a leader commits entries from earlier terms by counting their replicas",
    found: { seed: 745, as: "unsafe-election" },
    settings: { "election-timeout-ms": "150" },
  },
  /**
   * Entries beyond the current message can come from another leader. Figure 2 of the Raft paper bounds the commit index
   * by the "index of last new entry". ScyllaDB's Raft omitted that bound
   * (https://github.com/scylladb/scylladb/issues/10578).
   */
  {
    name: "commit-unmatched-entries",
    summary: "a follower commits entries that it has not matched against the leader's log",
    found: { seed: 56, as: "commit-agreement" },
  },
  /** Raft paper, section 5.3: only committed entries may be applied, because applying an entry cannot be undone. */
  {
    name: "apply-before-commit",
    summary: "a follower applies entries when they arrive, before they are committed",
    found: { seed: 5, as: "state-machine-safety" },
  },
  /**
   * A delayed message then removes acknowledged entries. Figure 2 of the Raft paper, AppendEntries, step 3, truncates
   * only "if an existing entry conflicts". Gjengset, "Students' Guide to Raft" (2016), reports this as a common
   * mistake.
   */
  {
    name: "truncate-on-append",
    summary:
      "a follower truncates its log after the entries of a message even if nothing conflicts",
    found: { seed: 3, as: "committed-truncated" },
  },
  /** Figure 2 of the Raft paper, AppendEntries, step 2: "reply false" if the log lacks the preceding entry. */
  {
    name: "ack-rejected",
    summary: "a follower acknowledges entries that failed the log consistency check",
    found: { seed: 8, as: "unsafe-election" },
  },
] as const;
