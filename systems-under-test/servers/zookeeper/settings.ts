import { choice, integer } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("zookeeper", {
  reads: choice(
    ["local", "synced"],
    "local",
    "local: reads use the node's local state; synced: the node first catches up with the leader",
  ),
  "commit-log-count": integer(
    500,
    "transactions that a follower can be behind and still catch up without a snapshot",
    { least: 500 },
  ),
  ...VERSION_SETTINGS,
});
