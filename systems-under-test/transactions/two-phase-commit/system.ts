import { TRANSACTION_WORKLOADS } from "../../kit/building-blocks/transaction-operations.ts";
import { programSystem } from "../../kit/program-system.ts";
import { TWO_PHASE_BUGS } from "./bugs.ts";
import { claimOf } from "./claims.ts";
import { TWO_PHASE_CONFIGURATIONS } from "./configurations.ts";
import { createTwoPhaseInvariants } from "./invariants.ts";
import { TWO_PHASE_SETTINGS } from "./settings.ts";
import { TwoPhaseNode } from "./two-phase-node.ts";

export const twoPhaseCommit = programSystem({
  name: "two-phase-commit",
  group: "transactions",
  summary: "a sharded store with strict two-phase locking and two-phase commit (presumed abort)",
  settings: TWO_PHASE_SETTINGS,
  nodeCount: 5,
  nodeCounts: () => [5, 6],
  bugs: TWO_PHASE_BUGS,
  start: (env, setup) => new TwoPhaseNode(env, setup),
  invariants: createTwoPhaseInvariants,
  notesBlocking: true,
  workloads: TRANSACTION_WORKLOADS,
  hasLeaders: false,
  servesWhenWhole: "all",
  configurations: TWO_PHASE_CONFIGURATIONS,
  claimOf,
  draws: {
    deadlock: ["wound-wait", "wait-die"],
    "retry-ms": [20, 80],
    "request-timeout-ms": [150, 400],
    "checkpoint-every": [8, 200],
  },
});
