import { choice, integer } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning, VERSION_SETTINGS } from "../server-settings.ts";

/** A small oplog is not among them, because a secondary that falls behind its start needs an operator. */
export const TUNING = {
  syncdelay: tuning("the seconds between two checkpoints", "1"),
  // With smaller batches, the secondaries need minutes for a bulk insert.
  "repl-batch-limit-operations": tuning(
    "the oplog entries that a secondary applies at once",
    "200",
  ),
};

export const SETTINGS = defineServerSettings("mongodb", {
  writes: choice(["majority", "1"], "majority", "write concern: majority or 1"),
  reads: choice(
    ["linearizable", "local"],
    "linearizable",
    "linearizable: reads are confirmed with a majority; local: reads use the primary's local state",
  ),
  "transaction-writes": choice(
    ["majority", "1", "unset"],
    "majority",
    "write concern of transactions; unset: only the collection has one, which transactions ignore",
  ),
  "transaction-reads": choice(
    ["snapshot", "majority", "local", "unset"],
    "snapshot",
    "read concern of transactions; unset: only the collection has one, which transactions ignore",
  ),
  shards: integer(0, "number of shards; 0: one replica set without a router", {
    least: 0,
    most: 8,
  }),
  "election-timeout-millis": {
    ...integer(1_000, "time without a primary before an election", { least: 4 }),
    stress: ["400"],
  },
  ...VERSION_SETTINGS,
  ...TUNING,
});
