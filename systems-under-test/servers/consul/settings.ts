import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning, VERSION_SETTINGS } from "../server-settings.ts";

export const TUNING = {
  "raft-snapshot-threshold": tuning("the log entries between two snapshots", "100"),
  "raft-snapshot-interval": tuning("the time between two checks whether a snapshot is due", "1s"),
  "raft-trailing-logs": tuning("the log entries that are kept after a snapshot", "100"),
};

export const SETTINGS = defineServerSettings("consul", {
  reads: choice(
    ["consistent", "default", "stale"],
    "consistent",
    "consistent: the leader first confirms with a majority; default: any node that believes it is the leader responds; stale: any node responds from its local state",
  ),
  ...VERSION_SETTINGS,
  ...TUNING,
});
