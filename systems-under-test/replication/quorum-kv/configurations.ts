import type { Configuration } from "../../../harness/system/system.ts";

const SESSION_MODELS = ["monotonic-reads", "monotonic-writes"] as const;

/** What `faultline hunt quorum-kv --every-configuration` compares. */
export const QUORUM_CONFIGURATIONS: readonly Configuration[] = [
  {
    name: "ABD",
    settings: { conflict: "abd" },
    workload: "sessions",
    breaks: [],
    rationale:
      "linearizable: a read writes its result back to a quorum (Attiya, Bar-Noy, Dolev 1995)",
  },
  {
    name: "R+W>N, last write wins by hybrid clock",
    settings: { conflict: "lww-hlc" },
    workload: "sessions",
    breaks: ["linearizable"],
    rationale:
      "regular: a read sees the last completed write, but without write-back two reads can see the new value and then the old one (Lamport 1986)",
  },
  {
    name: "R=W=1",
    settings: { conflict: "lww-hlc", r: "1", w: "1" },
    workload: "sessions",
    breaks: ["linearizable", "regular", ...SESSION_MODELS],
    rationale:
      "eventual: read and write quorums need not intersect (Vogels 2009), so a session that switches nodes can see older values",
  },
  {
    name: "R=1, W=N",
    settings: { conflict: "lww-hlc", r: "1", w: "3" },
    workload: "sessions",
    breaks: ["linearizable"],
    rationale:
      "regular: a completed write is on every replica, but a write in progress is only on some",
  },
  {
    name: "R=W=1, no read repair, rare anti-entropy",
    settings: {
      conflict: "lww-hlc",
      r: "1",
      w: "1",
      "read-repair": "false",
      "anti-entropy-ms": "2000",
      "hint-ms": "0",
    },
    workload: "sessions",
    breaks: ["linearizable", "regular", ...SESSION_MODELS],
    rationale:
      "eventual, with slow convergence: a replica stays stale until anti-entropy reaches it",
  },
  {
    name: "sloppy quorums",
    settings: { conflict: "lww-hlc", sloppy: "true" },
    workload: "sessions",
    breaks: ["linearizable", "regular"],
    rationale:
      "eventual: the two sides of a partition use different fallback nodes (DeCandia et al. 2007, 4.6)",
  },
  {
    name: "last write wins by wall clock",
    settings: { conflict: "lww-wall" },
    workload: "sessions",
    breaks: ["linearizable", "regular", "no-lost-writes"],
    rationale: "eventual: a clock that runs ahead hides later writes (Kingsbury, Cassandra 2013)",
  },
  {
    name: "siblings",
    settings: { conflict: "siblings" },
    workload: "siblings",
    breaks: [],
    rationale:
      "a write is replaced only by a write that has seen it (Preguica et al. 2010, dotted version vectors)",
  },
  ...(["g-counter", "pn-counter", "g-set", "or-set"] as const).map((value) => ({
    name: value,
    settings: { value, r: "1", w: "1" },
    workload: "crdt",
    breaks: [],
    rationale:
      "strong eventual consistency: states form a semilattice under merge (Shapiro et al. 2011)",
  })),
  {
    name: "lww-register",
    settings: { value: "lww-register" },
    workload: "crdt",
    breaks: [],
    rationale:
      "replicas converge, but only one of several concurrent writes survives (Shapiro et al. 2011)",
  },
];
