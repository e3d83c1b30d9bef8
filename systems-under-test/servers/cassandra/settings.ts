import { choice } from "../../../harness/system/settings.ts";
import { defineServerSettings, tuning, VERSION_SETTINGS } from "../server-settings.ts";

export const TUNING = {
  "memtable-heap-space": tuning(
    "the memory for writes that are not yet flushed to SSTables",
    "2MiB",
  ),
  "commitlog-total-space": tuning("the size of the commit log that forces a flush", "16MiB"),
  "hints-flush-period": tuning("the time between two flushes of hints to disk", "1s"),
};

export const SETTINGS = defineServerSettings("cassandra", {
  operations: choice(
    ["conditional", "quorum"],
    "conditional",
    "conditional: lightweight transactions (Paxos); quorum: plain reads and writes, where the last write wins",
  ),
  consistency: choice(
    ["one", "quorum", "all"],
    "quorum",
    "the consistency level of plain reads and writes, of counters, and of a lightweight transaction's commit",
  ),
  "commitlog-sync": choice(
    ["batch", "group", "periodic"],
    "batch",
    "batch and group: sync a write before acknowledging it; periodic: sync every 10 seconds",
  ),
  "paxos-variant": choice(["v1", "v2"], "v2", "the protocol of lightweight transactions"),
  ...VERSION_SETTINGS,
  ...TUNING,
});
