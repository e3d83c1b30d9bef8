import { once } from "node:events";
import { createConnection } from "node:net";
import type { ReachedNode, ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import type { FaultName } from "../../../harness/core/faults/faults.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { sharesNetwork } from "../listen-address.ts";
import { RECONFIG_OPTIONS, ZOOKEEPER_ADMINISTRATION } from "./administration.ts";
import { ZookeeperClient } from "./client.ts";
import { SESSION_MS } from "./connection.ts";
import { SETTINGS } from "./settings.ts";

const TIMEOUT_MS = 900;
const TICK_MS = 200;

/** Returns the mode that a node reports (such as `leader`), or null if it is not serving requests. */
async function modeOf(node: ReachedNode): Promise<string | null> {
  return /^Mode: (\w+)$/m.exec(await statusOf(node))?.[1] ?? null;
}

/** The first line has the version. */
async function statusOf({ host, port }: ReachedNode): Promise<string> {
  const socket = createConnection({ host, port, signal: AbortSignal.timeout(TIMEOUT_MS) });
  socket.end("srvr");
  let text = "";
  socket.on("data", (bytes) => {
    text += bytes;
  });
  await once(socket, "close");
  return text;
}

const JAR = "/usr/share/java/zookeeper.jar";
/** Without an SLF4J binding, ZooKeeper logs nothing. This one writes to stderr. */
const LOGGER = "/usr/share/java/slf4j-simple.jar";
const MAIN_CLASS = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
/** A run restarts its nodes often, and each start compiles the same methods again. Java 8 lacks the last option. */
const QUICK_START = [
  "-XX:+UseSerialGC",
  "-XX:TieredStopAtLevel=1",
  "-XX:-UsePerfData",
  "-XX:+UnlockDiagnosticVMOptions",
  "-XX:-BytecodeVerificationRemote",
  "-XX:+IgnoreUnrecognizedVMOptions",
  "-XX:CompileThresholdScaling=5",
];
/** A hunt writes values of up to 20 kB, and a node can hold several copies of each. */
const MEGABYTES_PER_REQUEST = 0.08;

/** Excludes `kill`, which can expose a hole in a 3.8 follower's log (see README.md). */
const SAFE_FAULTS: readonly FaultName[] = ["partition", "pause"];

/** Debian's version is the default. */
export const zookeeper: DefinedSystem = defineSystem({
  name: "zookeeper",
  summary: "ZooKeeper: a coordination service replicated with Zab",
  count: 3,
  nodeCounts: [1, 3, 4],
  packages: ["zookeeper"],
  mavenArtifacts: [
    "org.apache.zookeeper:zookeeper",
    // The server needs these two, but its POM marks them as provided.
    "io.dropwizard.metrics:metrics-core:4.2.40",
    "org.xerial.snappy:snappy-java:1.1.10.8",
    // Some versions bring Logback, and others no logger.
    "org.slf4j:slf4j-api:2.0.13",
    "org.slf4j:slf4j-simple:2.0.13",
  ],
  program: JAR,
  command: ({ dataFolder, installFolder, settings }) => [
    ...["java", ...heapOptions(settings), ...QUICK_START],
    ...(installFolder
      ? ["-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider"]
      : ["-cp", `${JAR}:${LOGGER}`]),
    ...[MAIN_CLASS, `${dataFolder}/zoo.cfg`],
  ],
  files: (node) => ({
    "zoo.cfg": configurationOf(node),
    myid: String(1 + node.nodes.findIndex(({ name }) => name === node.name)),
  }),
  ports: { client: 2181, peer: 2888, election: 3888, spare: 2889 },
  dataFolder: "/data",
  // Old snapshots are purged at most once an hour.
  diskMegabytes: 1_024,
  ready: async (endpoint) => (await modeOf(endpoint)) !== null,
  readyTimeout: 60,
  isLeader: async (endpoint) => (await modeOf(endpoint)) === "leader",
  administration: ZOOKEEPER_ADMINISTRATION,
  client: ZookeeperClient,
  // Followers detect a failed leader after 2 s, and an election can block on connecting to the failed node.
  failoverTime: 8,
  runDefaults: { timeLimit: 40 },
  versionCommand: [
    "sh",
    "-c",
    `java -cp "$CLASSPATH:${JAR}" org.apache.zookeeper.version.VersionInfoMain`,
  ],
  runningVersion: statusOf,
  loadShapes: ["valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: ["register", "set", "queue", "sessions", "ranges"],
  claims,
  configurations: [
    {
      name: "local reads",
      settings: {},
      workload: "register",
      faults: SAFE_FAULTS,
      breaks: ["linearizable"],
      rationale: "sequential: a node responds from its local state, which can be stale",
    },
    {
      name: "synced reads",
      settings: { reads: "synced" },
      workload: "register",
      faults: SAFE_FAULTS,
      breaks: ["linearizable"],
      rationale:
        "`sync` can reach a deposed leader that has not noticed yet (issues.apache.org/jira/browse/ZOOKEEPER-1675)",
    },
  ],
});

function configurationOf({ dataFolder, host, nodes, ports, settings }: ServerNode): string {
  const servers = nodes.map(
    (it, at) => `server.${at + 1}=${it.host}:${it.ports.peer}:${it.ports.election}`,
  );
  const lines = [
    `tickTime=${TICK_MS}`,
    `initLimit=${SETTINGS.read(settings).initLimit}`,
    `cnxTimeout=${SETTINGS.read(settings).initLimit * TICK_MS}`,
    `syncLimit=${SETTINGS.read(settings).syncLimit}`,
    "maxClientCnxns=0",
    `maxSessionTimeout=${SESSION_MS}`,
    `preAllocSize=${SETTINGS.read(settings).preAllocSize}`,
    "admin.enableServer=false",
    // Each start would fill hundreds of histograms.
    "metricsProvider.className=org.apache.zookeeper.metrics.impl.NullMetricsProvider",
    "4lw.commands.whitelist=srvr",
    `commitLogCount=${SETTINGS.read(settings).commitLogCount}`,
    `snapCount=${SETTINGS.read(settings).snapCount}`,
    `dataDir=${dataFolder}`,
    `clientPort=${ports.client}`,
    ...(sharesNetwork(host) ? [`clientPortAddress=${host}`] : []),
    ...RECONFIG_OPTIONS,
    ...servers,
  ];
  return `${lines.join("\n")}\n`;
}

function claims(given: Settings, workload?: string): ClaimDefinition {
  const isSynced = SETTINGS.read(given).reads === "synced";
  return {
    // Only data that stays untouched shows every lost write. For registers, the model would stay undecided.
    models: ["set", "write-once", "ranges"].includes(workload ?? "")
      ? ["sequential", "no-lost-writes"]
      : ["sequential"],
    sources: [
      "https://zookeeper.apache.org/doc/r3.10.0/developer/programmers-guide/consistency-guarantees/",
    ],
    assumptions: isSynced
      ? "Reads are only as fresh as the state of the leader, which may have been deposed."
      : "Reads can be stale. A client that switches nodes is never served by a node that is behind it.",
  };
}

/** A node keeps the last `commit-log-count` requests in memory. Without memory, it must exit, as under `zkServer.sh`. */
function heapOptions(given: Settings): readonly string[] {
  const logMegabytes = Math.ceil(SETTINGS.read(given).commitLogCount * MEGABYTES_PER_REQUEST);
  return ["-Xms128m", `-Xmx${256 + logMegabytes}m`, "-XX:+ExitOnOutOfMemoryError"];
}
