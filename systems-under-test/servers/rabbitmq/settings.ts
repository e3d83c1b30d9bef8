import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning } from "../server-settings.ts";

export const TUNING = {
  "wal-max-size-bytes": tuning(
    "the size at which Raft's write-ahead log is flushed to segments",
    "65536",
  ),
  "segment-max-entries": tuning("the entries in a segment of a Raft log", "64"),
};

export const SETTINGS = defineServerSettings("rabbitmq", {
  queues: choice(
    ["quorum", "mirrored"],
    "quorum",
    "quorum: queues replicated with Raft; mirrored: classic queues with a mirror on each node",
  ),
  "partition-handling": choice(
    ["pause_minority", "autoheal", "ignore"],
    "pause_minority",
    "pause_minority: the minority side of a partition stops; autoheal: one side restarts after the partition heals; ignore: no action",
  ),
  ...TUNING,
});
