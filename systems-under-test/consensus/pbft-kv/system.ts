import { DEFAULT_TOLERATED_FAULTS, programSystem } from "../../kit/program-system.ts";
import { PBFT_BUGS } from "./bugs.ts";
import { ByzantinePbftNode } from "./byzantine-node.ts";
import { PBFT_CONFIGURATIONS } from "./configurations.ts";
import { createPbftInvariants } from "./invariants.ts";
import { PbftNode } from "./pbft-node.ts";
import { PBFT_SETTINGS } from "./settings.ts";
import { sizesOf } from "./shared.ts";

export const pbftKv = programSystem({
  name: "pbft-kv",
  group: "consensus",
  summary: "a Byzantine fault-tolerant key-value store (PBFT): linearizable read, write and cas",
  settings: PBFT_SETTINGS,
  bugs: PBFT_BUGS,
  start: (env, setup) => new PbftNode(env, setup),
  startByzantine: (env, setup) => new ByzantinePbftNode(env, setup),
  invariants: createPbftInvariants,
  workloads: ["register", "queue"],
  configurations: PBFT_CONFIGURATIONS,
  deduplicatesRequests: true,
  nodeCount: 4,
  answersWanted: (nodeCount, settings) => sizesOf(nodeCount, settings).witnesses,
  neededToServe: (nodeCount, settings) => sizesOf(nodeCount, settings).quorum,
  claimOf: ({ liars }) => ({
    models: ["linearizable"],
    tolerates:
      liars === "tolerated" ? [...DEFAULT_TOLERATED_FAULTS, "byzantine"] : DEFAULT_TOLERATED_FAULTS,
    assumptions:
      "At most f of 3f + 1 nodes are ever Byzantine (none with liars=none), and signatures cannot be forged. Synced data is never lost. " +
      "Nodes can crash, restart and pause, clocks can be wrong, and messages can be lost, delayed, duplicated and reordered. " +
      "The system is available while 2f + 1 honest nodes can communicate.",
  }),
});
