import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("mongodb", {
  writes: choice(["majority", "1"], "majority", "write concern: majority or 1"),
  reads: choice(
    ["linearizable", "local"],
    "linearizable",
    "linearizable: reads are confirmed with a majority; local: reads use the primary's local state",
  ),
  ...VERSION_SETTINGS,
});
