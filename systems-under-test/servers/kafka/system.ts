import type { ServerNode } from "../../../harness/cluster/server/server.ts";
import { FAULT_NAMES } from "../../../harness/core/faults/faults.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { KafkaClient } from "./client.ts";
import { SETTINGS } from "./settings.ts";

/** Uses the vendor's image and its default command. */
export const kafka: DefinedSystem = defineSystem({
  name: "kafka",
  summary: "Kafka: a replicated log, without ZooKeeper",
  experimental: "the definition has never run against a real Kafka server",
  count: 3,
  image: "apache/kafka:3.9.0",
  clientPackages: ["@platformatic/kafka"],
  ports: { broker: 9092, controller: 9093 },
  dataFolder: "/var/lib/kafka/data",
  diskMegabytes: 1_024,
  env: environmentOf,
  ready: async (endpoint) => {
    const client = new KafkaClient(endpoint);
    try {
      await client.dequeue("ready");
      return true;
    } finally {
      client.close();
    }
  },
  readyTimeout: 90,
  client: KafkaClient,
  runDefaults: { faultInterval: 10, timeLimit: 55 },
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: ["messages"],
  claims,
});

/** The image turns each variable into a property: `KAFKA_NODE_ID` becomes `node.id`. */
function environmentOf({
  dataFolder,
  host,
  name,
  nodes,
  ports,
}: ServerNode): ServerNode["settings"] {
  const voters = nodes.map((node, at) => `${at + 1}@${node.host}:${node.ports.controller}`);
  return {
    CLUSTER_ID: Buffer.from("faultline-kafka!").toString("base64url"),
    KAFKA_NODE_ID: String(1 + nodes.findIndex((node) => node.name === name)),
    KAFKA_PROCESS_ROLES: "broker,controller",
    KAFKA_CONTROLLER_QUORUM_VOTERS: voters.join(),
    KAFKA_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
    KAFKA_INTER_BROKER_LISTENER_NAME: "PLAINTEXT",
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
    KAFKA_LISTENERS: `PLAINTEXT://:${ports.broker},CONTROLLER://:${ports.controller}`,
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${host}:${ports.broker}`,
    KAFKA_LOG_DIRS: `${dataFolder}/logs`,
    KAFKA_DEFAULT_REPLICATION_FACTOR: "3",
    KAFKA_MIN_INSYNC_REPLICAS: "2",
    KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: "1",
    // Detect a failed broker after 3 seconds, instead of the default 9 or 30.
    KAFKA_BROKER_SESSION_TIMEOUT_MS: "3000",
    KAFKA_BROKER_HEARTBEAT_INTERVAL_MS: "500",
    KAFKA_REPLICA_LAG_TIME_MAX_MS: "3000",
    KAFKA_HEAP_OPTS: "-Xmx384m",
  };
}

/** Kafka leaves syncing to the operating system, so power loss can lose messages that all replicas had. */
function claims(given: Settings): ClaimDefinition {
  const isSafe = SETTINGS.read(given).acks === "all";
  return {
    models: isSafe ? ["no-lost-writes"] : null,
    sources: ["https://docs.confluent.io/kafka/design/replication.html"],
    tolerates: FAULT_NAMES.filter((name) => name !== "power-loss"),
    assumptions: isSafe
      ? "A message that two replicas have is delivered at least once."
      : "No other replica becomes the leader.",
  };
}
