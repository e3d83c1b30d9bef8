import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import { choice, integer } from "../../../harness/system/settings.ts";
import { command } from "../redis/connection.ts";
import { TUNING } from "../redis/settings.ts";
import { defineServerSettings, tunedValues, VERSION_SETTINGS } from "../server-settings.ts";
import { ValkeyClusterClient } from "./client.ts";
import { formCluster } from "./setup.ts";

const SETTINGS = defineServerSettings("valkey-cluster", {
  "cluster-node-timeout": {
    ...integer(15_000, "milliseconds until a silent node counts as failed"),
    stress: ["1000"],
  },
  appendfsync: choice(
    ["always", "everysec", "no"],
    "always",
    "when the append-only file is synced: before each reply, every second, or by the operating system",
  ),
  ...VERSION_SETTINGS,
  ...TUNING,
});

/** Uses the conda-forge build, with Valkey's default node timeout. */
export const valkeyCluster: DefinedSystem = defineSystem({
  name: "valkey-cluster",
  summary: "Valkey Cluster: three shards, each with a primary and a replica",
  count: 6,
  condaPackage: "valkey-server=9.1.0",
  clientPackages: ["ioredis"],
  command({ dataFolder, host, peerPort, port, settings }) {
    const { appendfsync, clusterNodeTimeout } = SETTINGS.read(settings);
    const options = {
      bind: host,
      port,
      dir: dataFolder,
      "protected-mode": "no",
      "cluster-enabled": "yes",
      "cluster-port": peerPort,
      "cluster-node-timeout": clusterNodeTimeout,
      appendonly: "yes",
      appendfsync,
      "repl-diskless-sync-delay": 0,
      ...tunedValues(TUNING, settings),
    };
    const flags = Object.entries(options).flatMap(([name, value]) => [`--${name}`, `${value}`]);
    return ["valkey-server", ...flags];
  },
  ports: { client: 6379, bus: 16379 },
  dataFolder: "/data",
  diskMegabytes: 256,
  ready: (node) => command(node, "PING"),
  readyTimeout: 20,
  setup: formCluster,
  isLeader: async (node) => (await command(node, "ROLE")).startsWith("master"),
  asRole: { setup: formCluster },
  client: ValkeyClusterClient,
  // Detection takes up to 1.5 node timeouts, and the election another second.
  failoverTime: 25,
  loadShapes: ["valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: ["set", "register", "sessions"],
  claims: () => ({
    models: null,
    sources: ["https://valkey.io/topics/cluster-spec"],
    assumptions: "A failover loses the acknowledged writes that the replica has not received.",
  }),
});
