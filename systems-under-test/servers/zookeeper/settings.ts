import { choice, defineSettings } from "../../kit/settings.ts";

export const SETTINGS = defineSettings("zookeeper", {
  reads: choice(
    ["local", "synced"],
    "local",
    "local: reads use the node's local state; synced: the node first catches up with the leader",
  ),
});
