import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import type { ServerCluster } from "../../../harness/cluster/server/server.ts";
import { FAULT_NAMES, type FaultName } from "../../../harness/core/faults/faults.ts";
import type { ClaimedModel } from "../../../harness/core/verdicts/consistency.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { pollUntil } from "../poll-until.ts";
import { KAFKA_ADMINISTRATION } from "./administration.ts";
import { KafkaClient } from "./client.ts";
import { metadataOf } from "./metadata.ts";
import { checkSettings, SETTINGS } from "./settings.ts";
import { brokerIdOf, environmentOf, START_SCRIPT } from "./start.ts";

/** Kafka leaves syncing to the operating system, and a replica that has lost data can still become the leader. */
const DATA_LOSS: readonly FaultName[] = ["power-loss", "crash-point", "corruption", "stale-chunk"];
const DEFAULT_KEYS = ["0", "1", "2", "3", "4"];
const RETRYING_WORKLOADS = ["consumer-group", "log-transactions"];

/** Each node is both a broker and a KRaft controller. */
export const kafka: DefinedSystem = defineSystem({
  name: "kafka",
  summary: "Kafka: a replicated log, without ZooKeeper",
  count: 3,
  nodeCounts: [1, 3, 4],
  javaVersions: { from: 17 },
  mavenArtifacts: [
    "org.apache.kafka:kafka_2.13:4.4.0",
    "org.slf4j:slf4j-api:2.0.20",
    "org.slf4j:slf4j-simple:2.0.20",
  ],
  clientPackages: ["@platformatic/kafka"],
  command: ({ dataFolder }) => ["sh", `${dataFolder}/start`],
  files: { start: START_SCRIPT },
  env: environmentOf,
  ports: { broker: 9092, controller: 9093, peer: 9094 },
  dataFolder: "/var/lib/kafka/data",
  diskMegabytes: 256,
  // Loading the library takes a second, which would otherwise delay the first operations.
  ready: (endpoint) =>
    clientHost.importPackage("@platformatic/kafka").then(() => isReady(endpoint)),
  readyTimeout: 90,
  isLeader,
  setup,
  asRole: { ready: isReady },
  administration: KAFKA_ADMINISTRATION,
  client: KafkaClient,
  callTimeout: 3,
  // If the failed broker was also the active controller, its session starts over at the next controller.
  failoverTime: 8,
  rejoinTime: 3,
  runDefaults: { faultInterval: 10, rate: 50, timeLimit: 45 },
  loadShapes: ["valueSize"],
  settings: SETTINGS.list,
  checkSettings,
  workloads: ["messages", "kafka", ...RETRYING_WORKLOADS, "set"],
  claims,
  configurations: [
    {
      name: "all replicas acknowledge",
      workload: "messages",
      rationale: "no lost writes: only a replica with all acknowledged messages becomes the leader",
    },
    {
      name: "the leader acknowledges",
      settings: { acks: "1" },
      workload: "messages",
      shows: "lost-write",
      rationale: "an isolated leader acknowledges messages, and discards them when it rejoins",
    },
    {
      name: "retries without idempotence",
      settings: { idempotence: "false" },
      workload: "consumer-group",
      breaks: ["sequential"],
      rationale: "a retry after a timeout appends the message again",
    },
    {
      name: "transactions",
      workload: "log-transactions",
      rationale: "read committed: consumers see each committed message once, and no aborted one",
    },
  ],
});

/** A broker is ready when it is registered and in sync. It cannot catch up with a partition that has no leader. */
async function isReady(endpoint: ServerEndpoint): Promise<boolean> {
  const id = brokerIdOf(endpoint);
  const { brokers, partitions } = await metadataOf(endpoint);
  const own = partitions.filter(({ leader, replicas }) => leader >= 0 && replicas.includes(id));
  return brokers.includes(id) && own.every(({ inSync }) => inSync.includes(id));
}

/** Every partition has a leader. Faults target that of the first partition of the first topic by name. */
async function isLeader(endpoint: ServerEndpoint): Promise<boolean> {
  const { partitions } = await metadataOf(endpoint);
  const [first] = partitions
    .filter(({ index, isInternal }) => index === 0 && !isInternal)
    .sort((a, b) => (a.topic < b.topic ? -1 : 1));
  return first?.leader === brokerIdOf(endpoint);
}

/** Topics are created on first use, which is slow. For those of the coordinators, it also fails while a node is down. */
async function setup({ nodes, signal }: ServerCluster): Promise<void> {
  const warmUp = async (node: ServerEndpoint) => {
    const client = new KafkaClient(node);
    const key = "warm-up";
    const steps = [
      ...DEFAULT_KEYS.map((each) => () => client.read(each)),
      () => client.enqueue(key, 0),
      () => client.dequeue(key),
      async () => {
        await client.produce({ key, msg: 0, producer: node.name, transaction: key });
        await client.end_transaction({ transaction: key, commit: true });
      },
    ];
    try {
      for (const step of steps) await pollUntil(`${node.name} to serve clients`, signal, step);
    } finally {
      client.close();
    }
  };
  await Promise.all(nodes.map(warmUp));
}

function claims(given: Settings, workload = "messages"): ClaimDefinition {
  const { acks, idempotence, minInsyncReplicas, uncleanElection } = SETTINGS.read(given);
  const isDurable = acks === "all" && minInsyncReplicas > 1 && !uncleanElection;
  const models: ClaimedModel[] = ["no-lost-writes"];
  if (workload === "set") models.push("convergence");
  if (idempotence && RETRYING_WORKLOADS.includes(workload)) models.push("sequential");
  if (workload === "log-transactions") models.push("read-committed");
  return {
    models: isDurable ? models : null,
    sources: ["https://docs.confluent.io/kafka/design/replication.html"],
    tolerates: FAULT_NAMES.filter((name) => !DATA_LOSS.includes(name)),
    assumptions: isDurable
      ? "No replica loses data that it has written: brokers do not sync before they acknowledge."
      : "A replica that lacks acknowledged messages can become the leader, and those messages are then lost.",
  };
}
