import { programSystem } from "../../kit/program-system.ts";
import { LOCK_BUGS } from "./bugs.ts";
import { LOCK_CONFIGURATIONS, WITH_RIGHT_CLOCKS } from "./configurations.ts";
import { createLockInvariants } from "./invariants.ts";
import { LockNode } from "./lock-node.ts";
import { LOCK_SETTINGS } from "./settings.ts";

export const lockService = programSystem({
  name: "lock-service",
  group: "coordination",
  summary: "distributed locks: leases, fencing tokens, Redlock and optimistic locking",
  settings: LOCK_SETTINGS,
  bugs: LOCK_BUGS,
  start: (env, setup) => new LockNode(env, setup),
  invariants: createLockInvariants,
  workloads: ["lock"],
  configurations: LOCK_CONFIGURATIONS,
  claimOf: ({ kind }) =>
    kind === "fenced" || kind === "optimistic"
      ? {
          models: ["sequential"],
          assumptions:
            "The first node never loses synced data. Fencing tokens increase, so a resource that checks them rejects an earlier holder's write after a later holder's.",
        }
      : {
          models: ["regular"],
          tolerates: WITH_RIGHT_CLOCKS,
          assumptions:
            "Synced data is never lost, and wall clocks are correct. A lock is not granted again before its lease expires. A client that pauses for longer than its lease loses the lock without knowing.",
        },
  votersOf: (nodes, { kind }) => (kind === "redlock" ? nodes : nodes.slice(0, 1)),
});
