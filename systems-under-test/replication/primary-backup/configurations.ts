import type { ConfigurationSpec } from "../../kit/program-system.ts";

/** What `faultline hunt primary-backup --every-configuration` compares. */
export const PRIMARY_BACKUP_CONFIGURATIONS: readonly ConfigurationSpec[] = [
  {
    name: "synchronous",
    rationale: "linearizable: every node that can be promoted has every acknowledged write",
  },
  {
    name: "chain",
    settings: { mode: "chain" },
    rationale:
      "linearizable: the tail has only what the whole chain has (van Renesse and Schneider 2004)",
  },
  {
    name: "semi-synchronous",
    settings: { mode: "semi-sync" },
    workload: "set",
    rationale: "replicas converge, and an acknowledged write survives the loss of one node",
  },
  {
    name: "semi-synchronous, partitions only",
    settings: { mode: "semi-sync", "failure-timeout-ms": "300" },
    workload: "set",
    faults: ["partition"],
    breaks: ["no-lost-writes"],
    rationale:
      "writes are lost if the primary and the backup that stored them are cut off together",
  },
  {
    name: "asynchronous",
    settings: { mode: "async", "failure-timeout-ms": "300" },
    workload: "set",
    breaks: ["no-lost-writes"],
    rationale: "a failover discards the writes that only the old primary had",
  },
  {
    name: "asynchronous, no failover, reads from replicas",
    settings: { mode: "async", failover: "false", reads: "replica" },
    breaks: ["linearizable", "read-your-writes", "monotonic-reads"],
    rationale: "eventual: replicas lag by different amounts (Terry et al. 1994)",
  },
  {
    name: "asynchronous, no failover, session tokens",
    settings: { mode: "async", failover: "false", reads: "session" },
    breaks: ["linearizable"],
    rationale: "sequential: each session sees a growing prefix of one log, which can be stale",
  },
  {
    name: "synchronous, session tokens",
    settings: { reads: "session" },
    breaks: ["linearizable"],
    rationale:
      "sequential: a token stays valid after a failover, which keeps all committed entries",
  },
  {
    name: "row log",
    workload: "nondeterministic",
    rationale: "replicas converge: only the primary evaluates a statement",
  },
  {
    name: "statement log",
    settings: { log: "statement" },
    workload: "nondeterministic",
    breaks: ["convergence"],
    rationale: "state machine replication needs deterministic commands (Schneider 1990)",
  },
];
