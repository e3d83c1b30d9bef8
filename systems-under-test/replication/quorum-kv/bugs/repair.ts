/** With a single replica, no other node can restore what one node loses. */
const ONE_COPY = { n: "1", r: "1", w: "1" };

/** Bugs in the mechanisms that make replicas converge. */
export const REPAIR_BUGS = [
  /**
   * Weaviate's read repair overwrote newer objects with older tombstones
   * (https://github.com/weaviate/weaviate/pull/12361).
   */
  {
    name: "repair-writes-older",
    summary: "read repair overwrites a replica's value even if that value is newer",
    found: { seed: 12, as: "state-goes-back" },
    settings: { conflict: "abd" },
    workload: "sessions",
  },
  /**
   * Tombstones are collected after 100 ms, so deleted data returns from other replicas. Cassandra and Scylla rely on
   * users to run repair in time (https://github.com/scylladb/scylladb/issues/3560), and hints can resurrect data even
   * then (https://github.com/scylladb/scylladb/issues/23712).
   */
  {
    name: "tombstone-too-early",
    summary: "tombstones are collected before all replicas have them, so deleted data reappears",
    found: { seed: 12, as: "state-goes-back" },
    settings: { value: "or-set" },
    workload: "crdt",
    otherWorkloads: { ranges: { "tombstone-ms": "0" } },
  },
  /**
   * Differences in the skipped ranges are never repaired. FerrosaDB's Merkle trees missed rows whose hashes canceled
   * out (https://github.com/ferrosadb/ferrosa/pull/339).
   */
  {
    name: "merkle-misses-range",
    summary: "anti-entropy skips half of the key ranges",
    found: { seed: 4, as: "divergence" },
    // Each replica gets one delivery attempt, and only anti-entropy can repair a missed write.
    settings: {
      r: "1",
      w: "1",
      "read-repair": "false",
      "hint-ms": "0",
      "request-timeout-ms": "50",
      "retry-ms": "100",
    },
    workload: "sessions",
  },
  /** Scylla dropped hints while sending them (https://github.com/scylladb/scylladb/issues/4122). */
  {
    name: "hints-lost-on-restart",
    summary: "hints are kept only in memory, so a restart loses them",
    found: { seed: 11, as: "hint-forgotten" },
    settings: { value: "g-set", ...ONE_COPY, sloppy: "true" },
    workload: "set",
  },
  /**
   * Scylla delivered hints to nodes that were being replaced, where they were lost
   * (https://github.com/scylladb/scylladb/issues/24980).
   */
  {
    name: "hint-to-wrong-node",
    summary: "hints are delivered to the neighbor of their target node and then discarded",
    found: { seed: 4, as: "hint-dropped" },
    settings: { value: "g-set", ...ONE_COPY, sloppy: "true" },
    workload: "set",
  },
  /**
   * Scylla lost hinted writes that reached a node while it was being decommissioned
   * (https://github.com/scylladb/scylladb/issues/20558).
   */
  {
    name: "handoff-loses-recent-writes",
    summary:
      "in a membership change, a node does not hand off keys that were written in the last 500 ms",
    found: { seed: 8, as: "not-handed-over" },
    settings: { value: "g-set", ...ONE_COPY },
    workload: "set",
  },
] as const;
