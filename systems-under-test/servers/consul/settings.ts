import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("consul", {
  reads: choice(
    ["consistent", "default", "stale"],
    "consistent",
    "consistent: the leader first confirms with a majority; default: any node that believes it is the leader responds; stale: any node responds from its local state",
  ),
  ...VERSION_SETTINGS,
});
