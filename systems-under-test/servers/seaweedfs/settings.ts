import { choice, integer } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("seaweedfs", {
  gateway: choice(
    ["first", "own"],
    "first",
    "first: all clients use the S3 gateway of the first node; own: each client uses the gateway of its own node",
  ),
  // The masters send heartbeats up to 375 ms apart.
  "election-timeout-ms": {
    ...integer(10_000, "time without a leader before the masters hold an election", { least: 750 }),
    stress: ["1500"],
  },
  ...VERSION_SETTINGS,
});
