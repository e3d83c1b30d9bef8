import {
  choice,
  defineSettings,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";

export const LOCK_SETTINGS = defineSettings("lock-service", {
  kind: choice(
    ["fenced", "lease", "redlock", "optimistic"],
    "fenced",
    "lease: one node grants expiring locks; fenced: leases with fencing tokens; redlock: leases from a majority; optimistic: no waiting, the last client wins",
  ),
  "lease-ms": integer(300, "lease duration: how long a lock is held unless it is released", {
    least: 20,
  }),
  "answer-ms": integer(100, "redlock: how long each node has to sync a lock and respond"),
});

export type LockSettings = ValuesOf<typeof LOCK_SETTINGS>;
