import { choice } from "../../../harness/system/settings.ts";
import { TUNING as INNODB_TUNING, SNAPSHOT_ISOLATION } from "../mariadb/settings.ts";
import { defineServerSettings, tuning } from "../server-settings.ts";
import { TABLES_SETTING } from "../sql/tables.ts";

export const TUNING = {
  ...INNODB_TUNING,
  "wsrep-slave-threads": tuning("the threads that apply replicated transactions", "4"),
};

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
  "gcache-size": {
    ...tuning("how far a node can be behind and still catch up without a snapshot", "1M"),
    initial: "32M",
  },
  ...TUNING,
});
