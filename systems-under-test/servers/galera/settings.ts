import { choice } from "../../../harness/system/settings.ts";
import { SNAPSHOT_ISOLATION } from "../mariadb/settings.ts";
import { defineServerSettings } from "../server-settings.ts";
import { TABLES_SETTING } from "../sql/tables.ts";

/** Settings use the name of the server variable, where one exists. */
export const SETTINGS = defineServerSettings("galera", {
  reads: choice(
    ["local", "synced"],
    "local",
    "local: reads use the node's local state; synced: the node first catches up with the others (wsrep_sync_wait)",
  ),
  "innodb-flush-log-at-trx-commit": choice(
    ["1", "0"],
    "1",
    "1: the log is synced before a commit is acknowledged; 0: once per second, as Galera's documentation advises",
  ),
  "innodb-snapshot-isolation": SNAPSHOT_ISOLATION,
  ...TABLES_SETTING,
});
