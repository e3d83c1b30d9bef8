import { choice, defineSettings, type ValuesOf, whole } from "../kit/settings.ts";

export const COORDINATION_SETTINGS = defineSettings("coordination", {
  reads: choice(
    ["local", "sync"],
    "local",
    "local: a node reads its local state; sync: a node first catches up with all committed changes",
  ),
  "tick-ms": whole(50, "heartbeat interval; eight misses close a connection", {
    least: 5,
  }),
  "snapshot-every": whole(100, "number of changes between snapshots"),
  "session-ms": whole(1_000, "how long a client can be idle before its session expires"),
});

export type CoordinationSettings = ValuesOf<typeof COORDINATION_SETTINGS>;
