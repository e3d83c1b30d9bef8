import type { PromisedModel } from "../../../harness/core/consistency.ts";
import { choice, defineSettings } from "../../kit/settings.ts";

export const SETTINGS = defineSettings("mariadb", {
  isolation: choice(
    ["repeatable-read", "serializable", "read-committed"],
    "repeatable-read",
    "transaction isolation level: repeatable-read, serializable or read-committed",
  ),
});

type Isolation = ReturnType<typeof SETTINGS.read>["isolation"];

/** Maps each documented isolation level to the model with that name in Adya's terminology. */
export const ISOLATION_MODELS: Readonly<Record<Isolation, readonly PromisedModel[]>> = {
  serializable: ["strict-serializable", "linearizable"],
  "repeatable-read": ["repeatable-read", "linearizable"],
  "read-committed": ["read-committed", "linearizable"],
};
