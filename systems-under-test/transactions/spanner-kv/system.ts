import { TRANSACTION_WORKLOADS } from "../../kit/building-blocks/transaction-operations.ts";
import { programSystem } from "../../kit/program-system.ts";
import { SPANNER_BUGS } from "./bugs.ts";
import { SPANNER_CONFIGURATIONS } from "./configurations.ts";
import { createSpannerInvariants } from "./invariants.ts";
import { isExternallyConsistent, SPANNER_SETTINGS } from "./settings.ts";
import { SpannerNode } from "./spanner-node.ts";

export const spannerKv = programSystem({
  name: "spanner-kv",
  group: "transactions",
  summary:
    "two-phase commit over Raft groups, with snapshot reads and bounded clock error (TrueTime)",
  settings: SPANNER_SETTINGS,
  bugs: SPANNER_BUGS,
  start: (env, setup) => new SpannerNode(env, setup),
  invariants: createSpannerInvariants,
  workloads: TRANSACTION_WORKLOADS,
  configurations: SPANNER_CONFIGURATIONS,
  claimOf: (settings) => ({
    models: [isExternallyConsistent(settings) ? "strict-serializable" : "serializable"],
    maxClockErrorMs: settings.clockErrorMs,
    assumptions:
      `Synced data is never lost, and wall clocks are wrong by at most ${settings.clockErrorMs} ms. Nodes can crash, ` +
      "restart and pause, and messages can be lost, delayed, duplicated and reordered. The system is available while " +
      "a majority of nodes can communicate.",
  }),
  draws: { groups: [1, 3] },
});
