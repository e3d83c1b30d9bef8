import type { ClaimedModel } from "../../../harness/core/verdicts/consistency.ts";
import { programSystem } from "../../kit/program-system.ts";
import { EVENT_LOG_BUGS } from "./bugs.ts";
import { EVENT_LOG_CONFIGURATIONS } from "./configurations.ts";
import { EventLogNode } from "./event-log-node.ts";
import { createEventLogInvariants } from "./invariants.ts";
import { EVENT_LOG_SETTINGS, type EventLogSettings, isIdempotent } from "./settings.ts";

const WORKLOADS = ["log-transactions", "consumer-group"];

export const eventLog = programSystem({
  name: "event-log",
  group: "messaging",
  summary:
    "a partitioned log like Kafka: in-sync replicas, consumer groups, idempotent producers and transactions",
  settings: EVENT_LOG_SETTINGS,
  bugs: EVENT_LOG_BUGS,
  start: (env, setup) => new EventLogNode(env, setup),
  invariants: createEventLogInvariants,
  workloads: WORKLOADS,
  workloadsFor: (settings) => (isIdempotent(settings) ? WORKLOADS : ["consumer-group"]),
  // A majority is not enough if it has no in-sync replica of some partition.
  servesWhenWhole: "all",
  configurations: EVENT_LOG_CONFIGURATIONS,
  claimOf: (settings) => ({
    models: modelsOf(settings),
    assumptions: [
      "Synced data is never lost. All consumers see the same message at an offset, and a group skips no message.",
      ...(settings.acks === "all" ? [] : ["A failover can discard acknowledged messages."]),
      ...(isIdempotent(settings) ? [] : ["A retry can append a message twice."]),
    ].join(" "),
  }),
  draws: { "min-insync-replicas": [1], "session-timeout-ms": [300] },
});

function modelsOf(settings: EventLogSettings): readonly ClaimedModel[] {
  if (settings.acks !== "all") return ["convergence"];
  if (!isIdempotent(settings)) return ["no-lost-writes"];
  const models = ["sequential", "no-lost-writes"] as const;
  return settings.isolation === "read-committed" ? [...models, "read-committed"] : models;
}
