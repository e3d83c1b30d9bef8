import { choice, defineSettings } from "../../kit/settings.ts";
import { VERSION_SETTINGS } from "../version-settings.ts";

export const SETTINGS = defineSettings("mongodb", {
  writes: choice(["majority", "1"], "majority", "write concern: majority or 1"),
  reads: choice(
    ["linearizable", "local"],
    "linearizable",
    "linearizable: reads are confirmed with a majority; local: reads use the primary's local state",
  ),
  ...VERSION_SETTINGS,
});
