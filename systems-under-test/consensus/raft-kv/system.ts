import { DEFAULT_TOLERATED_FAULTS, programSystem } from "../../kit/program-system.ts";
import { RAFT_ADMINISTRATION } from "./administration.ts";
import { RAFT_BUGS } from "./bugs.ts";
import { createElectability } from "./electability.ts";
import { createRaftInvariants, type RaftInvariants } from "./invariants.ts";
import { RaftNode } from "./raft-node.ts";
import { RAFT_SETTINGS } from "./settings.ts";

export const raftKv = programSystem({
  name: "raft-kv",
  group: "consensus",
  summary: "a key-value store replicated with Raft: linearizable read, write and cas",
  settings: RAFT_SETTINGS,
  nodeCount: 5,
  nodeCounts: () => [5, 6],
  bugs: RAFT_BUGS,
  start: (env, setup) => new RaftNode(env, setup),
  invariants: createInvariants,
  clockDriftPpm: ({ maxClockDriftPpm }) => maxClockDriftPpm,
  workloads: ["register", "queue", "ranges"],
  optionalRequests: ["create", "scan"],
  administration: RAFT_ADMINISTRATION,
  votersOf: RAFT_ADMINISTRATION.membersAtStart,
  deduplicatesRequests: true,
  readsReplicas: true,
  claimOf: (_, workload) => ({
    models: workload === "ranges" ? ["linearizable", "strict-serializable"] : ["linearizable"],
    tolerates: [...DEFAULT_TOLERATED_FAULTS, "corruption"],
    assumptions:
      "Synced data is never lost, or a minority of nodes detect corruption and refuse to start: a node that silently " +
      "loses log entries can help elect a leader that lacks them. Nodes can crash, restart and pause, clocks can be wrong, and " +
      "messages can be lost, delayed, duplicated and reordered. The system is available while a majority of nodes can " +
      "communicate. With lease-reads=true, monotonic clocks must drift by at most max-clock-drift-ppm.",
  }),
  draws: {
    // Frequent snapshots in small chunks, so that a run installs many of them.
    "snapshot-every": [5, 20, 100],
    "snapshot-chunk": [1, 4],
    "election-timeout-ms": [150, 600],
    "initial-members": (stream, nodeCount) => stream.between(3, nodeCount),
    "lease-reads": ["true"],
    // At the largest drift, a lease that is not shortened overlaps with the next leader's term.
    "max-clock-drift-ppm": [10_000, 100_000, 200_000],
  },
});

/** Reports actual safety violations before potential ones. */
function createInvariants(): RaftInvariants {
  const safety = createRaftInvariants();
  const electability = createElectability();
  return {
    observe: (node, program) =>
      safety.observe(node, program) ?? electability.observe(node, program),
  };
}
