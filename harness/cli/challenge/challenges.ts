/** The `run` flags of one run of a challenge. */
type Settings = Readonly<Record<string, string | number>>;

/** Exclusive upper bounds on the metrics that a challenge is graded by. */
export interface Limits {
  /** Messages between servers, per client operation. */
  readonly messagesPerOperation?: number;
  /** Time from the acknowledgment of a broadcast until every read includes its message. */
  readonly medianLatencyMs?: number;
  readonly largestLatencyMs?: number;
}

export interface Challenge {
  readonly name: string;
  readonly summary: string;
  /** Executed in order. */
  readonly runs: readonly Settings[];
  readonly limits: Limits;
}

const BROADCAST = { workload: "broadcast", timeLimit: 20 };
const EFFICIENT = { ...BROADCAST, nodeCount: 25, rate: 100, latency: 100 };
const KAFKA = { workload: "kafka", concurrency: "2n", timeLimit: 20, rate: 1_000 };
const TRANSACTIONS = {
  workload: "txn-rw-register",
  concurrency: "2n",
  timeLimit: 20,
  rate: 1_000,
  consistencyModels: "read-uncommitted",
};
const AVAILABLE = { availability: "total", faults: "partition" };

/** The Gossip Glomers challenges, with the settings and limits of https://fly.io/dist-sys/. */
export const CHALLENGES: readonly Challenge[] = [
  challenge("1", "echo", [{ workload: "echo", nodeCount: 1, timeLimit: 10 }]),
  challenge("2", "unique IDs on three nodes, with partitions", [
    { workload: "unique-ids", nodeCount: 3, timeLimit: 30, rate: 1_000, ...AVAILABLE },
  ]),
  challenge("3a", "broadcast on one node", [{ ...BROADCAST, nodeCount: 1, rate: 10 }]),
  challenge("3b", "broadcast on five nodes", [{ ...BROADCAST, nodeCount: 5, rate: 10 }]),
  challenge("3c", "broadcast with partitions", [
    { ...BROADCAST, nodeCount: 5, rate: 10, faults: "partition" },
  ]),
  challenge("3d", "broadcast on 25 nodes with slow links: few messages, low latency", [EFFICIENT], {
    messagesPerOperation: 30,
    medianLatencyMs: 400,
    largestLatencyMs: 600,
  }),
  challenge("3e", "like 3d, with fewer messages and a higher latency limit", [EFFICIENT], {
    messagesPerOperation: 20,
    medianLatencyMs: 1_000,
    largestLatencyMs: 2_000,
  }),
  challenge("4", "a grow-only counter with partitions", [
    { workload: "g-counter", nodeCount: 3, rate: 100, timeLimit: 20, faults: "partition" },
  ]),
  challenge("5a", "Kafka-style log on one node", [{ ...KAFKA, nodeCount: 1 }]),
  challenge("5b", "Kafka-style log on two nodes", [{ ...KAFKA, nodeCount: 2 }]),
  challenge("5c", "like 5b, as efficient as you can make it", [{ ...KAFKA, nodeCount: 2 }]),
  challenge("6a", "transactions on one node", [
    { ...TRANSACTIONS, nodeCount: 1, availability: "total" },
  ]),
  challenge("6b", "read-uncommitted transactions, first without and then with partitions", [
    { ...TRANSACTIONS, nodeCount: 2 },
    { ...TRANSACTIONS, nodeCount: 2, ...AVAILABLE },
  ]),
  challenge("6c", "read-committed transactions with partitions", [
    { ...TRANSACTIONS, nodeCount: 2, ...AVAILABLE, consistencyModels: "read-committed" },
  ]),
];

function challenge(
  name: string,
  summary: string,
  runs: readonly Settings[],
  limits: Limits = {},
): Challenge {
  return { name, summary, runs, limits };
}
