import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("zookeeper", {
  reads: choice(
    ["local", "synced"],
    "local",
    "local: reads use the node's local state; synced: the node first catches up with the leader",
  ),
  ...VERSION_SETTINGS,
});
