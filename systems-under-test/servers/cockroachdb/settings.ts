import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";
import { TABLES_SETTING } from "../sql/tables.ts";

export const SETTINGS = defineServerSettings("cockroachdb", {
  isolation: choice(
    ["serializable", "read-committed"],
    "serializable",
    "transaction isolation level: serializable or read-committed",
  ),
  ...VERSION_SETTINGS,
  ...TABLES_SETTING,
});
