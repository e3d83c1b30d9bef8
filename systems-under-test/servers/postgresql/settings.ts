import type { PromisedModel } from "../../../harness/core/consistency.ts";
import { choice, defineSettings } from "../../kit/settings.ts";

export const SETTINGS = defineSettings("postgresql", {
  isolation: choice(
    ["serializable", "repeatable-read", "read-committed"],
    "serializable",
    "transaction isolation level: serializable, repeatable-read or read-committed",
  ),
});

type Isolation = ReturnType<typeof SETTINGS.read>["isolation"];

/** The documented isolation levels, plus real-time order, which this definition infers from having a single node. */
export const ISOLATION_MODELS: Readonly<Record<Isolation, readonly PromisedModel[]>> = {
  serializable: ["strict-serializable", "linearizable"],
  "repeatable-read": ["strong-snapshot-isolation", "linearizable"],
  "read-committed": ["strong-read-committed", "linearizable"],
};
