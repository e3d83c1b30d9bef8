import {
  countOrAll,
  defineSettings,
  flag,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";

export const RAFT_SETTINGS = defineSettings(
  "raft-kv",
  {
    "election-timeout-ms": {
      ...integer(
        300,
        "minimum election timeout; each timeout is random between this and twice this",
      ),
      stress: ["100", "150"],
    },
    "heartbeat-ms": {
      ...integer(50, "interval between a leader's heartbeats, at most half the election timeout"),
      stress: ["25"],
    },
    "snapshot-every": integer(500, "number of applied entries between snapshots"),
    "snapshot-chunk": integer(128, "number of snapshot records per message"),
    "initial-members": countOrAll("number of nodes, starting from n1, that vote at the start"),
    "lease-reads": flag(
      false,
      "true: a leader with a valid lease serves reads without contacting the followers",
    ),
    "max-clock-drift-ppm": integer(
      1_000,
      "maximum drift of a monotonic clock that leases allow for, in microseconds per second",
      { least: 0, most: 499_999 },
    ),
  },
  ({ electionTimeoutMs, heartbeatMs }) =>
    heartbeatMs * 2 > electionTimeoutMs
      ? [
          `heartbeat-ms=${heartbeatMs} is more than half of election-timeout-ms=${electionTimeoutMs}`,
          "Followers would start elections against a healthy leader. Lower heartbeat-ms or raise election-timeout-ms.",
        ]
      : null,
);

export type RaftSettings = ValuesOf<typeof RAFT_SETTINGS>;
