import { choice, defineSettings } from "../../kit/settings.ts";
import { VERSION_SETTINGS } from "../version-settings.ts";

export const SETTINGS = defineSettings("consul", {
  reads: choice(
    ["consistent", "default", "stale"],
    "consistent",
    "consistent: the leader first confirms with a majority; default: any node that believes it is the leader responds; stale: any node responds from its local state",
  ),
  ...VERSION_SETTINGS,
});
