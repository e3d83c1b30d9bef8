import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("kafka", {
  acks: choice(
    ["all", "1"],
    "all",
    "replicas that must acknowledge a message: all in-sync replicas (at least two), or only the leader",
  ),
  ...VERSION_SETTINGS,
});
