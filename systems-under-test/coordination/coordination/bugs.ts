/** The planted bugs of coordination, each with its source. */
export const COORDINATION_BUGS = [
  /** After a crash, the follower wrongly appears to be up to date (ZOOKEEPER-4643). */
  {
    name: "epoch-before-history",
    summary: "a follower records a new epoch before that epoch's history is on its disk",
  },
  /** A follower acknowledges the leader's history before writing it (ZOOKEEPER-4646). */
  {
    name: "ack-before-sync",
    summary: "followers acknowledge proposals immediately but sync their disks only every 300 ms",
    faults: ["power-loss"],
    faultTargets: { "power-loss": ["all", "majority"] },
  },
  /** The node with the longest history missed the election and kept its extra entries (ZOOKEEPER-1154). */
  {
    name: "never-truncates",
    summary: "a follower keeps log entries that are not in its leader's history",
    found: { seed: 13, as: "total-order" },
  },
  /** Zab paper, Algorithm 1: a new epoch starts from the most recent history in a majority. */
  {
    name: "elect-stale-leader",
    summary: "the node with the highest name becomes leader even if other nodes have newer changes",
    found: { seed: 9, as: "delivery-undone" },
  },
  /** A leader must confirm that it is still the leader (ZOOKEEPER-1675: "Make sync a quorum operation"). */
  {
    name: "sync-without-quorum",
    summary:
      "a leader that has lost its quorum keeps serving synced reads from its own stale state",
    settings: { reads: "sync" },
    faults: ["partition", "pause"],
  },
  /** ClickHouse Keeper ignored the last zxid its clients had seen (https://github.com/ClickHouse/ClickHouse/pull/90016). */
  {
    name: "accepts-newer-client",
    summary: "a lagging node serves clients that have already seen newer state",
    runTimeMs: 2_500,
  },
  /** "Atomicity: updates either succeed or fail, no partial results" (ZooKeeper's overview). */
  {
    name: "non-atomic-multi",
    summary: "a failed multi request keeps the effects of the operations before the failing one",
    workload: "configuration",
  },
  /** "A client will see a watch event for a znode it is watching before seeing the new data" (ZooKeeper's guide for programmers). */
  {
    name: "data-before-watch",
    summary: "watch notifications arrive one response late, after the client has seen the new data",
    workload: "configuration",
  },
  /** A parent's sequence counter only increases (ZooKeeper Programmer's Guide, on sequence nodes). */
  {
    name: "number-from-children",
    summary: "sequential znodes are numbered by the current child count, so numbers are reused",
    workload: "smallest-node",
  },
  /** Ephemeral znodes outlived their clients (ZOOKEEPER-2355, ZOOKEEPER-4837). */
  {
    name: "sessions-never-expire",
    summary: "a new leader never expires the sessions of clients that have not contacted it",
    workload: "group",
    showsInTheEnd: true,
  },
] as const;

export type CoordinationBug = (typeof COORDINATION_BUGS)[number]["name"];
