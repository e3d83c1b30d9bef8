/** Bugs in how coordinators count, compare and acknowledge. */
export const COORDINATION_BUGS = [
  /**
   * A retry or a duplicated message makes a node count twice. Each node has one vote: Gifford, "Weighted voting for
   * replicated data", SOSP 1979 (https://doi.org/10.1145/800215.806583).
   */
  {
    name: "count-node-twice",
    summary: "a node that responds twice counts twice toward a quorum",
    found: { seed: 23, as: "acknowledged-by-too-few" },
    settings: { conflict: "abd" },
    workload: "sessions",
  },
  /**
   * Hints count toward a strict quorum. Cassandra counts them at level ANY, where reads cannot rely on the write
   * (https://docs.datastax.com/en/drivers/csharp/3.13/html/T_Cassandra_ConsistencyLevel.htm). Dynamo counts them only
   * in sloppy quorums (DeCandia et al. 2007, section 4.6).
   */
  {
    name: "hint-counts-as-write",
    summary: "a hint stored for an unreachable node counts as that node's acknowledgment",
    found: { seed: 13, as: "acknowledged-by-too-few" },
    settings: { conflict: "abd" },
    workload: "sessions",
  },
  /**
   * Without write-back, two consecutive reads can return the new value and then the old one. This is why reads have a
   * second phase in Attiya, Bar-Noy and Dolev, "Sharing memory robustly in message-passing systems", 1995, section 3
   * (http://projects.csail.mit.edu/jacm/References/attiyabd1995:124.html).
   */
  {
    name: "no-write-back",
    summary: "an ABD read returns the newest value without first writing it back to a quorum",
    found: { seed: 27, as: "read-misses-write" },
    settings: { conflict: "abd" },
    workload: "sessions",
  },
  /**
   * Intersecting quorums help only if the reader picks the newest reply (Gifford 1979,
   * https://doi.org/10.1145/800215.806583; Attiya, Bar-Noy and Dolev 1995, section 3).
   */
  {
    name: "first-reply-wins",
    summary: "a quorum read returns the first reply instead of the newest one",
    found: { seed: 8, as: "read-misses-write" },
    settings: { conflict: "abd" },
    workload: "sessions",
  },
  /**
   * A write is acknowledged although its timestamp is older than the stored one. Cassandra loses acknowledged writes
   * this way when a clock runs ahead (Kingsbury, https://aphyr.com/posts/299-the-trouble-with-timestamps). The missing
   * step is in Kulkarni et al., "Logical physical clocks", 2014, figure 5.
   */
  {
    name: "clock-not-merged",
    summary:
      "the hybrid clock ignores other nodes' timestamps, so a new write can lose to an older one",
    found: { seed: 10, as: "acknowledged-in-the-past" },
    settings: { conflict: "lww-hlc" },
    workload: "sessions",
  },
  /**
   * Cassandra does this by default, with `commitlog_sync: periodic`
   * (https://cwiki.apache.org/confluence/display/CASSANDRA2/ArchitectureCommitLog).
   */
  {
    name: "ack-before-sync",
    summary: "replicas acknowledge writes immediately but sync to disk only every 300 ms",
    found: { seed: 2, as: "acknowledged-by-too-few" },
    settings: { conflict: "abd" },
    workload: "sessions",
  },
] as const;
