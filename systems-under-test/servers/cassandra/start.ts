import { pathToFileURL } from "node:url";
import type { ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import { listenAddressOf } from "../listen-address.ts";
import { tunedValues } from "../server-settings.ts";
import { SETTINGS, TUNING } from "./settings.ts";

/** A run is short and restarts its nodes often, so the JVM is tuned for a quick start. Cassandra ships with `-ea`. */
const JVM_FLAGS = [
  ...["-ea", "-Xms128m", "-Xmx512m", "-Xss512k", "-XX:+UseSerialGC", "-XX:+ExitOnOutOfMemoryError"],
  ...["-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-XX:ActiveProcessorCount=1"],
  ...[
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote",
    "-XX:MetaspaceSize=128m",
  ],
];

/** The packages of `java.base` whose internals Cassandra uses. */
const OPENED_PACKAGES = [
  ...["java.io", "java.lang", "java.lang.reflect", "java.math", "java.net", "java.nio"],
  ...["java.util", "java.util.concurrent", "java.util.concurrent.atomic"],
  ...["jdk.internal.misc", "jdk.internal.ref", "sun.nio.ch"],
];

/** Without a configuration, Logback logs at the debug level. */
const LOGBACK = `<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%level %date{ISO8601} %logger{0}: %message%n</pattern></encoder>
  </appender>
  <logger name="org.apache.cassandra.db.lifecycle.LogTransaction" level="warn"/>
  <root level="info"><appender-ref ref="console"/></root>
</configuration>
`;

export function commandOf({ dataFolder }: ServerNode): readonly string[] {
  const properties = {
    "cassandra-foreground": true,
    "cassandra.config": pathToFileURL(`${dataFolder}/cassandra.yaml`),
    "cassandra.storagedir": dataFolder,
    "logback.configurationFile": `${dataFolder}/logback.xml`,
    // A killed node leaves its unpacked native libraries behind.
    "java.io.tmpdir": dataFolder,
    "cassandra.triggers_dir": dataFolder,
    "io.netty.tryReflectionSetAccessible": true,
    "chronicle.analytics.disable": true,
    // Addresses and tokens are fixed, so a node need not wait to learn those of the others. Do not shorten
    // `ring_delay_ms` instead: peers then evict a node that starts slowly.
    "cassandra.allow_unsafe_join": true,
    "cassandra.skip_wait_for_gossip_to_settle": 0,
    // With `phi_convict_threshold`, these shorten failure detection from about 20 seconds to 6.
    "cassandra.fd_initial_value_ms": 500,
    "cassandra.fd_max_interval_ms": 500,
    // These save CPU time. By default, each start measures the size of a row by inserting 100,000.
    "cassandra.memtable_row_overhead_computation_step": 100,
    "cassandra.approximate_time_precision_ms": 20,
    "cassandra.size_recorder_interval": 0,
  };
  return [
    ...["java", ...JVM_FLAGS],
    ...OPENED_PACKAGES.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
    ...Object.entries(properties).map(([name, value]) => `-D${name}=${value}`),
    "org.apache.cassandra.service.CassandraDaemon",
  ];
}

export function filesOf(node: ServerNode): Readonly<Record<string, string>> {
  // JSON is valid YAML.
  return { "cassandra.yaml": JSON.stringify(optionsOf(node), null, 2), "logback.xml": LOGBACK };
}

function optionsOf({ host, name, nodes, ports, settings }: ServerNode): object {
  const { commitlogSync, paxosVariant } = SETTINGS.read(settings);
  const tokensPerNode = 2n ** 64n / BigInt(nodes.length);
  const position = BigInt(nodes.findIndex((it) => it.name === name));
  // Seed nodes join without bootstrapping, so all can start at once.
  const seeds = nodes.map((it) => `${it.host}:${it.peerPort}`).join();
  return {
    listen_address: host,
    storage_port: ports.storage,
    rpc_address: listenAddressOf(host),
    broadcast_rpc_address: host,
    native_transport_port: ports.cql,
    seed_provider: [
      { class_name: "org.apache.cassandra.locator.SimpleSeedProvider", parameters: [{ seeds }] },
    ],
    endpoint_snitch: "SimpleSnitch",
    partitioner: "Murmur3Partitioner",
    initial_token: String(BigInt.asIntN(64, 1n + position * tokensPerNode)),
    paxos_variant: paxosVariant,
    commitlog_sync: commitlogSync,
    ...(commitlogSync === "group" && { commitlog_sync_group_window: "5ms" }),
    ...(commitlogSync === "periodic" && { commitlog_sync_period: "10s" }),
    // With the usual `stop`, a node would stay up without serving, and healing a disk fault would not restart it.
    commit_failure_policy: "die",
    disk_failure_policy: "die",
    phi_convict_threshold: 5,
    block_for_peers_timeout_in_secs: 3,
    // Shorter than the client's timeout, so that the history has the server's error.
    read_request_timeout: "1s",
    write_request_timeout: "1s",
    counter_write_request_timeout: "1s",
    cas_contention_timeout: "1s",
    // These save disk space and threads.
    commitlog_segment_size: "8MiB",
    concurrent_reads: 4,
    concurrent_writes: 4,
    concurrent_counter_writes: 4,
    ...tunedValues(TUNING, settings, "_"),
  };
}
