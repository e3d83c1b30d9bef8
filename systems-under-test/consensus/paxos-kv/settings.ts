import {
  choice,
  defineSettings,
  flag,
  integer,
  type ValuesOf,
} from "../../../harness/system/settings.ts";

export const PAXOS_SETTINGS = defineSettings("paxos-kv", {
  quorums: choice(
    ["majority", "flexible"],
    "majority",
    "majority: both phases need a majority; flexible: writes need fewer nodes and elections need more",
  ),
  fast: flag(
    false,
    "true: clients send to all nodes, and the leader only counts votes (Fast Paxos)",
  ),
  "election-timeout-ms": integer(
    300,
    "a node starts a new round after 1 to 2 times this long without a leader",
    { least: 20 },
  ),
  "heartbeat-ms": integer(50, "interval between a leader's heartbeats and retransmissions"),
});

export type PaxosSettings = ValuesOf<typeof PAXOS_SETTINGS>;
