import { choice, integer } from "../../../harness/system/settings.ts";
import { defineServerSettings, VERSION_SETTINGS } from "../server-settings.ts";

export const SETTINGS = defineServerSettings("zookeeper", {
  reads: choice(
    ["local", "synced"],
    "local",
    "local: reads use the node's local state; synced: the node first catches up with the leader",
  ),
  "snap-count": {
    ...integer(100_000, "transactions between two snapshots", { least: 2 }),
    stress: ["500", "20000"],
    simulatedStress: ["40", "150", "1000"],
  },
  "commit-log-count": {
    ...integer(
      500,
      "transactions that a follower can be behind and still catch up without a snapshot",
      { least: 500 },
    ),
    stress: ["20000"],
    simulatedStress: ["500", "20000"],
  },
  // A follower catches up from the leader's log files only if they are much smaller than its snapshot.
  "pre-alloc-size": {
    ...integer(1_024, "kilobytes by which a transaction log grows"),
    simulatedStress: ["4"],
  },
  // A shorter tick would also shorten the time that a follower has to load a snapshot.
  "sync-limit": {
    ...integer(10, "ticks of 200 ms until a leader or follower drops a silent peer"),
    stress: ["3"],
  },
  // In virtual time, loading a snapshot takes no time.
  "init-limit": {
    ...integer(25, "ticks of 200 ms in which a node must connect to another, and catch up"),
    simulatedStress: ["7"],
  },
  ...VERSION_SETTINGS,
});
