import { UsageError } from "../../../harness/core/errors.ts";
import { isAtLeast } from "../../../harness/core/values/version-order.ts";
import { choice, flag, integer } from "../../../harness/system/settings.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { defineServerSettings, tuning, VERSION_SETTINGS } from "../server-settings.ts";

/** Retention is not among them, because it deletes acknowledged messages. */
export const TUNING = {
  "log-roll-ms": tuning("the age at which a log segment is closed", "2000"),
  "log-cleaner-backoff-ms": tuning("the time between two searches for logs to compact", "500"),
  "replica-fetch-max-bytes": tuning(
    "the bytes of a partition that a follower fetches at once",
    "4096",
  ),
  "metadata-log-max-record-bytes-between-snapshots": tuning(
    "the bytes of metadata between two snapshots",
    "2048",
  ),
  // An idle leader holds each fetch for 500 ms, which no option changes.
  "controller-quorum-fetch-timeout-ms": tuning(
    "the time until controllers start an election",
    "1200",
  ),
};

export const SETTINGS = defineServerSettings("kafka", {
  acks: choice(
    ["all", "1"],
    "all",
    "replicas that must acknowledge a message: all in-sync replicas, or only the leader",
  ),
  "min-insync-replicas": integer(2, "in-sync replicas that a write with acks=all needs", {
    most: 3,
  }),
  "unclean-election": flag(false, "whether a replica that is not in sync may become the leader"),
  idempotence: flag(true, "whether brokers discard a producer's duplicates; acks=1 turns it off"),
  "transaction-protocol": choice(
    ["1", "2"],
    "1",
    "the clients' transaction protocol; 2 gives each transaction a new epoch, and needs Kafka 4",
  ),
  // Kafka requires the allowed lag to cover the 500 ms that a fetch can wait.
  "broker-session-timeout-ms": {
    ...integer(3_000, "time until a silent broker is fenced or out of sync", { least: 500 }),
    stress: ["1500"],
  },
  ...VERSION_SETTINGS,
  ...TUNING,
});

export function checkSettings(given: Settings, version?: string): void {
  if (SETTINGS.read(given).transactionProtocol === "2" && version && !isAtLeast(version, "4"))
    throw new UsageError(
      `kafka: transaction-protocol=2 needs Kafka 4, but the version is ${version}`,
      {
        hint: "Remove one of the two settings.",
      },
    );
  // Kafka's own producer refuses this combination too.
  if (SETTINGS.read(given).acks === "1" && given.idempotence === "true")
    throw new UsageError("kafka: idempotence=true needs acks=all, but acks is 1", {
      hint: "Remove one of the two settings.",
    });
}
