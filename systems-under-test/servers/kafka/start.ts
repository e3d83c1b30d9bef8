import type { ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import { sharesNetwork } from "../listen-address.ts";
import { tunedValues } from "../server-settings.ts";
import { SETTINGS, TUNING } from "./settings.ts";

export const REPLICATION_FACTOR = 3;

/** A run is short and restarts its nodes often, so the JVM is tuned for a quick start. */
const JAVA = [
  "java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData $KAFKA_HEAP_OPTS",
  "-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:+ExitOnOutOfMemoryError",
  "-Dorg.slf4j.simpleLogger.showThreadName=false -Dorg.slf4j.simpleLogger.showShortLogName=true",
  // This logger prints hundreds of properties, several times at each start.
  "-Dorg.slf4j.simpleLogger.log.org.apache.kafka.common.config.AbstractConfig=warn",
].join(" ");

/**
 * As in Apache's image, a variable such as `KAFKA_NODE_ID` sets the property `node.id`, and `__` and `___` stand for `_` and `-`.
 * Local nodes inherit the user's environment, whose credentials must not be written to a file.
 */
export const START_SCRIPT = `set -e
cd "$(dirname "$0")"
env | awk -F= '/^KAFKA_/ && $1 !~ /OPTS|PASSWORD|SECRET|TOKEN|KEY|JAAS/ {
  name = tolower(substr($1, 7)); gsub("___", "-", name); gsub("_", ".", name); gsub("[.][.]", "_", name)
  print name substr($0, length($1) + 1)
}' >server.properties
[ -f "$KAFKA_LOG_DIRS/meta.properties" ] ||
  ${JAVA} kafka.tools.StorageTool format -t "$CLUSTER_ID" -c server.properties
exec ${JAVA} kafka.Kafka server.properties
`;

/** Broker ids count from 1, in the order of the nodes. */
export function brokerIdOf(node: {
  readonly name: string;
  readonly nodes: readonly { readonly name: string }[];
}): number {
  return 1 + node.nodes.findIndex(({ name }) => name === node.name);
}

export function environmentOf(node: ServerNode): Readonly<Record<string, string>> {
  const variables = Object.entries(propertiesOf(node)).map(([name, value]) => [
    `KAFKA_${name.toUpperCase().replaceAll(".", "_")}`,
    String(value),
  ]);
  return {
    CLUSTER_ID: Buffer.from("faultline-kafka!").toString("base64url"),
    KAFKA_HEAP_OPTS: "-Xms128m -Xmx256m",
    ...Object.fromEntries(variables),
  };
}

function propertiesOf(node: ServerNode): object {
  const { dataFolder, host, nodes, ports, settings } = node;
  const { brokerSessionTimeoutMs, minInsyncReplicas, uncleanElection } = SETTINGS.read(settings);
  const replicas = Math.min(REPLICATION_FACTOR, nodes.length);
  const inSync = Math.min(minInsyncReplicas, replicas);
  const listenersAt = (address: string) =>
    `PLAINTEXT://${address}:${ports.broker},CONTROLLER://${address}:${ports.controller},PEER://${address}:${ports.peer}`;
  return {
    "node.id": brokerIdOf(node),
    "process.roles": "broker,controller",
    "controller.quorum.voters": nodes.map(
      (it, at) => `${at + 1}@${it.host}:${it.ports.controller}`,
    ),
    "controller.listener.names": "CONTROLLER",
    "inter.broker.listener.name": "PEER",
    "listener.security.protocol.map": "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,PEER:PLAINTEXT",
    listeners: listenersAt(sharesNetwork(host) ? host : ""),
    "advertised.listeners": listenersAt(host),
    "log.dirs": `${dataFolder}/logs`,
    "default.replication.factor": replicas,
    "offsets.topic.replication.factor": replicas,
    "transaction.state.log.replication.factor": replicas,
    "min.insync.replicas": inSync,
    "transaction.state.log.min.isr": inSync,
    "unclean.leader.election.enable": uncleanElection,
    // By default, a broker exits if it finds no quorum within a minute of its start.
    "initial.broker.registration.timeout.ms": 3_600_000,
    // With the defaults, failures take up to 30 seconds to detect, and leaders stay unbalanced for 5 minutes.
    "broker.session.timeout.ms": brokerSessionTimeoutMs,
    "broker.heartbeat.interval.ms": Math.floor(brokerSessionTimeoutMs / 6),
    "replica.lag.time.max.ms": brokerSessionTimeoutMs,
    "replica.socket.timeout.ms": 3_000,
    "replica.fetch.backoff.ms": 200,
    "leader.imbalance.check.interval.seconds": 3,
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": 1_000,
    "group.initial.rebalance.delay.ms": 0,
    // These save memory, disk space and threads.
    "offsets.topic.num.partitions": 1,
    "transaction.state.log.num.partitions": 1,
    "log.cleaner.dedupe.buffer.size": 4_000_000,
    "log.index.size.max.bytes": 131_072,
    "log.segment.delete.delay.ms": 2_000,
    "log.initial.task.delay.ms": 2_000,
    "num.network.threads": 1,
    "num.io.threads": 2,
    "background.threads": 2,
    ...tunedValues(TUNING, settings, "."),
  };
}
