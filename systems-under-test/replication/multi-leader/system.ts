import type { ConsistencyModel } from "../../../harness/core/verdicts/consistency.ts";
import { programSystem } from "../../kit/program-system.ts";
import { MULTI_LEADER_BUGS } from "./bugs.ts";
import { MULTI_LEADER_CONFIGURATIONS } from "./configurations.ts";
import { createMultiLeaderInvariants } from "./invariants.ts";
import { MultiLeaderNode } from "./multi-leader-node.ts";
import { keepsCausalOrder, MULTI_LEADER_SETTINGS, type MultiLeaderSettings } from "./settings.ts";

const WORKLOAD_FOR = { "last-write": "sessions", merge: "set", application: "siblings" } as const;

export const multiLeader = programSystem({
  name: "multi-leader",
  group: "replication",
  summary:
    "every node accepts writes: ring, star or all-to-all replication, conflict resolution and causal delivery",
  settings: MULTI_LEADER_SETTINGS,
  bugs: MULTI_LEADER_BUGS,
  start: (env, setup) => new MultiLeaderNode(env, setup),
  invariants: createMultiLeaderInvariants,
  workloads: Object.values(WORKLOAD_FOR),
  workloadsFor: ({ conflict }) => [WORKLOAD_FOR[conflict]],
  hasLeaders: false,
  servesWhenWhole: "all",
  configurations: MULTI_LEADER_CONFIGURATIONS,
  claimOf: (settings) => ({
    models: [...modelsOf(settings), "convergence"],
    assumptions:
      "Synced data is never lost. Nodes can crash, restart and pause, clocks can be wrong, and messages can be lost, " +
      "delayed, duplicated and reordered. Replicas converge once all nodes are up and connected.",
  }),
  draws: { "lag-ms": [20, 300] },
});

function modelsOf(settings: MultiLeaderSettings): readonly ConsistencyModel[] {
  if (settings.conflict !== "last-write") return ["no-lost-writes"];
  if (settings.delivery === "immediate") return [];
  return keepsCausalOrder(settings)
    ? ["causal-convergence"]
    : ["read-your-writes", "monotonic-reads"];
}
