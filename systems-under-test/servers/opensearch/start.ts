import type { ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import { listenAddressOf } from "../listen-address.ts";
import { SETTINGS } from "./settings.ts";

/** A run is short and restarts its nodes often, so the JVM is tuned for a quick start. */
const JVM_FLAGS = [
  ...["-Xms256m", "-Xmx512m", "-XX:+UseSerialGC", "-XX:MetaspaceSize=192m", "-XX:-UsePerfData"],
  ...[
    "-XX:TieredStopAtLevel=1",
    "-XX:+UnlockDiagnosticVMOptions",
    "-XX:-BytecodeVerificationRemote",
  ],
];

/**
 * Starts a node with the network module. The usual main class needs the folders of a distribution, which Maven Central
 * lacks, and a machine that is set up for production, with 65,535 open files and a user other than root.
 */
const LAUNCHER = `import java.util.*;
import org.opensearch.common.settings.Settings;
import org.opensearch.node.*;

class Launcher {
  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
      thrown.printStackTrace();
      if (thrown instanceof Error) Runtime.getRuntime().halt(1);
    });
    var home = java.nio.file.Path.of(args[0]);
    var environment = InternalSettingsPreparer.prepareEnvironment(Settings.EMPTY, Map.of("path.home", args[0]), home, null);
    Node node = new Node(environment, List.of(org.opensearch.transport.Netty4Plugin.class), true) {};
    Runtime.getRuntime().addShutdownHook(new Thread(() -> org.apache.lucene.util.IOUtils.closeWhileHandlingException(node)));
    node.start();
    Thread.currentThread().join();
  }
}
`;

const LOG4J = `appender.out.type=Console
appender.out.name=out
appender.out.layout.type=PatternLayout
appender.out.layout.pattern=%level %date{ISO8601} %logger{1}:%marker %message%n%throwable{3}
rootLogger.level=info
rootLogger.appenderRef.out.ref=out
`;

export function commandOf({ dataFolder }: ServerNode): readonly string[] {
  return [
    ...["java", ...JVM_FLAGS, "-Dlog4j2.disable.jmx=true", "-Dio.netty.noUnsafe=true"],
    `-Dlog4j2.configurationFile=${dataFolder}/log4j2.properties`,
    ...[`-Djava.io.tmpdir=${dataFolder}`, `${dataFolder}/Launcher.java`, dataFolder],
  ];
}

export function filesOf(node: ServerNode): Readonly<Record<string, string>> {
  return {
    "Launcher.java": LAUNCHER,
    "log4j2.properties": LOG4J,
    // JSON is valid YAML.
    "opensearch.yml": JSON.stringify(optionsOf(node), null, 2),
  };
}

function optionsOf({ host, name, nodes, ports, settings }: ServerNode): object {
  const ms = SETTINGS.read(settings).checkTimeoutMillis;
  const check = { timeout: `${ms}ms`, interval: `${Math.floor(ms / 4)}ms`, retry_count: 2 };
  return {
    "node.name": name,
    "network.bind_host": listenAddressOf(host),
    "network.publish_host": host,
    "http.port": ports.http,
    "transport.port": ports.transport,
    "discovery.seed_hosts": nodes.map((it) => `${it.host}:${it.peerPort}`),
    "cluster.initial_cluster_manager_nodes": nodes.map((it) => it.name),
    "cluster.fault_detection": { leader_check: check, follower_check: check },
    // A new cluster manager waits this long for the old one to receive its first state.
    "cluster.publish.timeout": `${2 * ms}ms`,
    "transport.connect_timeout": "3s",
    // By default, a node that restarts during a partition opens its HTTP port only after 30 seconds.
    "discovery.initial_state_timeout": "0s",
    // A late write must not bring back a dropped table.
    "action.auto_create_index": "-faultline*,+*",
    // By default, a disk that is 90% full gets no shards, however large it is.
    "cluster.routing.allocation.disk.threshold_enabled": false,
    // This breaker counts garbage, which soon fills a small heap.
    "indices.breaker.total.use_real_memory": false,
  };
}
