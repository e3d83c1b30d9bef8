import type { ClaimedModel } from "../../../harness/core/verdicts/consistency.ts";
import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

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
