import { programSystem } from "../../kit/program-system.ts";
import { COORDINATION_BUGS } from "./bugs.ts";
import { COORDINATION_CONFIGURATIONS } from "./configurations.ts";
import { CoordinationNode } from "./coordination-node.ts";
import { createInvariants } from "./invariants.ts";
import { COORDINATION_SETTINGS } from "./settings.ts";

const RECIPES = ["smallest-node", "group", "configuration"] as const;

export const coordination = programSystem({
  name: "coordination",
  group: "coordination",
  summary:
    "a ZooKeeper-like service with znodes, sessions and watches, for locks, groups and configuration",
  settings: COORDINATION_SETTINGS,
  bugs: COORDINATION_BUGS,
  start: (env, setup) => new CoordinationNode(env, setup),
  invariants: createInvariants,
  workloads: ["sessions", "register", "watch", ...RECIPES],
  workloadsFor: ({ reads }) =>
    reads === "sync" ? ["register", "watch"] : ["sessions", "watch", ...RECIPES],
  configurations: COORDINATION_CONFIGURATIONS,
  claimOf: ({ reads }) => ({
    models: [reads === "sync" ? "linearizable" : "sequential"],
    assumptions:
      "Synced data is never lost. Changes are linearizable, and each client's operations take effect in order. The system is available while a majority of nodes can communicate.",
  }),
});
