import { choice, defineSettings } from "../../kit/settings.ts";
import { VERSION_SETTINGS } from "../version-settings.ts";

export const SETTINGS = defineSettings("kafka", {
  acks: choice(
    ["all", "1"],
    "all",
    "replicas that must acknowledge a message: all in-sync replicas (at least two), or only the leader",
  ),
  ...VERSION_SETTINGS,
});
