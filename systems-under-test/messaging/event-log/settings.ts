import {
  choice,
  defineSettings,
  flag,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";
import type { Setup } from "../../kit/program-system.ts";
import type { EventLogBug } from "./bugs.ts";

/** The interval between heartbeats and between retransmissions. */
export const TICK_MS = 100;
/** How long a replica must be silent to count as failed. */
export const FAILURE_TIMEOUT_MS = 400;
/** How long a transaction may stay open before a partition leader aborts it. */
export const TRANSACTION_TIMEOUT_MS = 1_000;

export const EVENT_LOG_SETTINGS = defineSettings(
  "event-log",
  {
    acks: choice(
      ["0", "1", "all"],
      "all",
      "which replicas store a message before it is acknowledged: 0 (none), 1 (the leader), all (the in-sync replicas)",
    ),
    idempotence: flag(
      true,
      "true: with acks=all, a leader recognizes a retried message by its producer and sequence number",
    ),
    isolation: choice(
      ["read-committed", "read-uncommitted"],
      "read-committed",
      "read-committed: consumers do not see messages of open or aborted transactions",
    ),
    replicas: integer(3, "number of nodes that store each partition, at most all nodes"),
    "min-insync-replicas": integer(
      2,
      "with acks=all, a leader refuses messages while fewer replicas are in sync",
    ),
    "session-timeout-ms": integer(
      1_000,
      "how long a consumer may go without polling before it is removed from its group",
      { least: 2 * TICK_MS },
    ),
  },
  ({ acks, idempotence, minInsyncReplicas, replicas }, given) => {
    if (idempotence && acks !== "all" && "idempotence" in given)
      return [`idempotence=true needs acks=all, but acks is ${acks}`, "Remove one of the two."];
    if (minInsyncReplicas > replicas && "min-insync-replicas" in given)
      return [
        `min-insync-replicas=${minInsyncReplicas} is more than replicas=${replicas}`,
        "Lower min-insync-replicas or raise replicas.",
      ];
    return null;
  },
);

export type EventLogSettings = ValuesOf<typeof EVENT_LOG_SETTINGS>;
export type EventLogSetup = Setup<EventLogSettings, EventLogBug>;

/** As in Kafka, idempotence and transactions need `acks=all`. */
export function isIdempotent({ acks, idempotence }: EventLogSettings): boolean {
  return idempotence && acks === "all";
}
