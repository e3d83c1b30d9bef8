import {
  choice,
  defineSettings,
  flag,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";

export const ELECTION_SETTINGS = defineSettings(
  "election",
  {
    algorithm: choice(
      ["quorum", "bully", "ring"],
      "quorum",
      "quorum: a majority elects the leader; bully, ring: the highest-ranked reachable node leads",
    ),
    fencing: flag(
      true,
      "true: responses include the leader's term, which a resource can use to reject earlier leaders",
    ),
    "heartbeat-ms": integer(50, "interval between a leader's heartbeats"),
    "patience-ms": integer(400, "minimum time without heartbeats before a leader is replaced"),
  },
  ({ heartbeatMs, patienceMs }) =>
    heartbeatMs * 4 > patienceMs
      ? [
          `heartbeat-ms=${heartbeatMs} is more than a quarter of patience-ms=${patienceMs}`,
          "One or two lost heartbeats would depose a healthy leader. Lower heartbeat-ms or raise patience-ms.",
        ]
      : null,
);

export type ElectionSettings = ValuesOf<typeof ELECTION_SETTINGS>;
