import { programSystem } from "../../kit/program-system.ts";
import { PAXOS_BUGS } from "./bugs.ts";
import { PAXOS_CONFIGURATIONS } from "./configurations.ts";
import { createPaxosInvariants } from "./invariants.ts";
import { PaxosNode } from "./paxos-node.ts";
import { quorumsOf } from "./rounds.ts";
import { PAXOS_SETTINGS } from "./settings.ts";

export const paxosKv = programSystem({
  name: "paxos-kv",
  group: "consensus",
  summary: "a key-value store replicated with Multi-Paxos: linearizable read, write and cas",
  settings: PAXOS_SETTINGS,
  bugs: PAXOS_BUGS,
  start: (env, setup) => new PaxosNode(env, setup),
  invariants: createPaxosInvariants,
  workloads: ["register", "queue"],
  configurations: PAXOS_CONFIGURATIONS,
  deduplicatesRequests: true,
  // In fast mode a client sends to all nodes and needs one reply, which comes from the current leader.
  answersWanted: (_, { fast }) => (fast ? 1 : null),
  neededToServe: (nodeCount, settings) => quorumsOf(nodeCount, settings).prepare,
  claimOf: () => ({
    models: ["linearizable"],
    assumptions:
      "Synced data is never lost. Nodes can crash, restart and pause, clocks can be wrong, and messages can be lost, " +
      "delayed, duplicated and reordered. The system is available while a majority of nodes can communicate. With " +
      "quorums=flexible, an existing leader needs fewer nodes and a new leader needs more.",
  }),
  draws: { "election-timeout-ms": [100, 600] },
});
