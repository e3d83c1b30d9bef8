import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning } from "../server-settings.ts";

export const TUNING = {
  threads: tuning("the number of worker threads", "2", "8"),
};

export const SETTINGS = defineServerSettings("memcached", {
  evictions: choice(
    ["no", "yes"],
    "no",
    "yes: a node has only 2 MB for items, and evicts old items to store new ones",
  ),
  ...TUNING,
});
