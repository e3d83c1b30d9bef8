import { UsageError } from "../../../harness/core/errors.ts";
import { choice, flag, integer } from "../../../harness/system/settings.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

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
  ...VERSION_SETTINGS,
});

/** Refuses the same combination as Kafka's own producer. */
export function checkSettings(given: Settings): void {
  if (SETTINGS.read(given).acks === "1" && given.idempotence === "true")
    throw new UsageError("kafka: idempotence=true needs acks=all, but acks is 1", {
      hint: "Remove one of the two settings.",
    });
}
