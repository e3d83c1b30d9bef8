import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("seaweedfs", {
  gateway: choice(
    ["first", "own"],
    "first",
    "first: all clients use the S3 gateway of the first node; own: each client uses the gateway of its own node",
  ),
  ...VERSION_SETTINGS,
});
