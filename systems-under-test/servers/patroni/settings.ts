import { choice } from "../../../harness/system/settings.ts";
import { TUNING } from "../postgresql/settings.ts";
import { defineServerSettings } from "../server-settings.ts";
import { TABLES_SETTING } from "../sql/tables.ts";

export const SETTINGS = defineServerSettings("patroni", {
  replication: choice(
    ["asynchronous", "synchronous"],
    "asynchronous",
    "synchronous: a commit waits for a replica, and only that replica can be promoted; asynchronous: commits do not wait",
  ),
  ...TABLES_SETTING,
  ...TUNING,
});
