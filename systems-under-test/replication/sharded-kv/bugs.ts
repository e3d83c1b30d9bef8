const BUSY = { "split-after": "4", "move-ms": "100" };
const GLOBAL = { index: "global" };
const SHORT = { runTimeMs: 3_000 };

/** The planted bugs of sharded-kv. Each source is a real bug of the same kind. */
export const SHARDED_BUGS = [
  /** ScalienDB left data out of a migration if storage changed meanwhile (https://github.com/scalien/scaliendb/issues/122). */
  {
    name: "no-catch-up",
    summary: "writes that arrive while a shard is being copied never reach its new owner",
    settings: BUSY,
    found: { seed: 1, as: "owner-has-all-writes" },
    ...SHORT,
  },
  /** In YDB, a source shard still replied after its successors had started (https://github.com/ydb-platform/ydb/pull/2286). */
  {
    name: "read-after-move",
    summary: "the old owner of a shard keeps its rows, and still serves reads from them",
    settings: BUSY,
    found: { seed: 1, as: "nonlinearizable" },
    ...SHORT,
  },
  /** In ArangoDB, the old owner of a shard could reclaim it after resigning (https://github.com/arangodb/arangodb/pull/12465). */
  {
    name: "release-not-logged",
    summary:
      "a node does not log that it gave a shard away, so it owns the shard again after a restart",
    settings: BUSY,
    faults: ["kill"],
    found: { seed: 1, as: "one-owner" },
    ...SHORT,
  },
  /** HoraeDB could not tell two ownerships of a shard apart, and restored old state (https://github.com/apache/horaedb/issues/441). */
  {
    name: "handoff-applied-twice",
    summary: "a node ignores the epoch of a handoff, so a repeated handoff restores old rows",
    settings: BUSY,
    faults: ["packet", "partition"],
    found: { seed: 3, as: "owner-has-all-writes" },
    ...SHORT,
  },
  /** In YugabyteDB, a tablet's bounds could differ from the actual split (https://github.com/yugabyte/yugabyte-db/issues/8148). */
  {
    name: "split-keeps-bounds",
    summary:
      "the first part of a split shard keeps the old bounds, so two shards have the same keys",
    settings: BUSY,
    found: { seed: 1, as: "one-owner" },
    ...SHORT,
  },
  /** TiCDC did not notice that its regions covered only part of a range (https://github.com/pingcap/tiflow/issues/303). */
  {
    name: "partial-find",
    summary: "a find on the local index returns what it has, although some shards did not respond",
    faults: ["partition"],
    found: { seed: 3, as: "stale-index" },
    ...SHORT,
  },
  /** In ScyllaDB, a deletion could leave the row's index entry behind (https://github.com/scylladb/scylladb/issues/22895). */
  {
    name: "stale-index-entry",
    summary: "when a row's tag changes, the global index keeps the entry under the old tag",
    settings: GLOBAL,
    found: { seed: 1, as: "index-diverged" },
    ...SHORT,
  },
  /** ScyllaDB does not commit a write and its view updates atomically (https://github.com/scylladb/scylladb/issues/26176). */
  {
    name: "index-update-lost",
    summary: "an update of the global index is sent only once, so a crash or a partition loses it",
    settings: GLOBAL,
    faults: ["partition", "kill"],
    found: { seed: 1, as: "index-diverged" },
    ...SHORT,
  },
] as const;

export type ShardedBug = (typeof SHARDED_BUGS)[number]["name"];
