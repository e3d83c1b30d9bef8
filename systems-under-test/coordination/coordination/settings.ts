import {
  choice,
  defineSettings,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";

export const COORDINATION_SETTINGS = defineSettings("coordination", {
  reads: choice(
    ["local", "sync"],
    "local",
    "local: a node reads its local state; sync: a node first catches up with all committed changes",
  ),
  "tick-ms": integer(50, "heartbeat interval; eight misses close a connection", {
    least: 5,
  }),
  "snapshot-every": integer(100, "number of changes between snapshots"),
  "session-ms": integer(1_000, "how long a client can be idle before its session expires"),
});

export type CoordinationSettings = ValuesOf<typeof COORDINATION_SETTINGS>;
