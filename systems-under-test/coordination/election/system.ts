import { programSystem } from "../../kit/program-system.ts";
import { ELECTION_BUGS } from "./bugs.ts";
import { ELECTION_CONFIGURATIONS } from "./configurations.ts";
import { ElectionNode } from "./election-node.ts";
import { createInvariants } from "./invariants.ts";
import { ELECTION_SETTINGS } from "./settings.ts";

export const election = programSystem({
  name: "election",
  group: "coordination",
  summary: "leader election by majority vote, the bully algorithm or a ring",
  settings: ELECTION_SETTINGS,
  bugs: ELECTION_BUGS,
  start: (env, setup) => new ElectionNode(env, setup),
  invariants: createInvariants,
  workloads: ["leader"],
  configurations: ELECTION_CONFIGURATIONS,
  claimOf: ({ algorithm }) =>
    algorithm === "quorum"
      ? {
          models: ["linearizable"],
          assumptions:
            "Synced data is never lost, and monotonic clocks run at the same rate. There is no leader unless a majority of nodes can communicate.",
        }
      : {
          models: ["convergence"],
          assumptions:
            "All nodes agree on a leader after the network heals. During a partition, each side has its own leader.",
        },
  // The final check expects every node to name the same leader once all nodes are back.
  servesWhenWhole: "all",
});
