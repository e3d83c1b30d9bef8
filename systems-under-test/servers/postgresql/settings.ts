import type { ClaimedModel } from "../../../harness/core/verdicts/consistency.ts";
import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning, VERSION_SETTINGS } from "../server-settings.ts";
import { TABLES_SETTING } from "../sql/tables.ts";

export const TUNING = {
  "shared-buffers": tuning("the size of the page cache", "2MB"),
  "wal-buffers": tuning("the size of the log's buffer", "32kB"),
  "checkpoint-timeout": tuning("the longest time between checkpoints", "30s"),
  "autovacuum-naptime": tuning("the time between two rounds of vacuuming", "1s"),
  "deadlock-timeout": tuning("how long a lock is awaited before the check for deadlocks", "20ms"),
};

export const SETTINGS = defineServerSettings("postgresql", {
  isolation: choice(
    ["serializable", "repeatable-read", "read-committed"],
    "serializable",
    "transaction isolation level: serializable, repeatable-read or read-committed",
  ),
  engine: choice(
    ["auto", "postgres", "pglite"],
    "auto",
    "what the simulator runs: postgres (the real server), pglite, or auto for the first that is installed",
  ),
  ...VERSION_SETTINGS,
  ...TABLES_SETTING,
  ...TUNING,
});

type Isolation = ReturnType<typeof SETTINGS.read>["isolation"];

/**
 * The documented isolation levels. The `strong` models and `linearizable` follow from the documented rule that a snapshot
 * includes every transaction that committed before it. Strict serializability is not documented.
 */
export const ISOLATION_MODELS: Readonly<Record<Isolation, readonly ClaimedModel[]>> = {
  serializable: ["serializable", "strong-snapshot-isolation", "linearizable"],
  "repeatable-read": ["strong-snapshot-isolation", "linearizable"],
  "read-committed": ["strong-read-committed", "linearizable"],
};
