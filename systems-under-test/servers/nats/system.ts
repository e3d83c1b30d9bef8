import type { ServerEndpoint } from "../../../harness/cluster/server/endpoint.ts";
import { FAULT_NAMES } from "../../../harness/core/faults/faults.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { firstResponse } from "../first-response.ts";
import { tunedValues } from "../server-settings.ts";
import { NATS_ADMINISTRATION } from "./administration.ts";
import { awaitPlacement, CLUSTER_NAME, hasJetStream } from "./as-role.ts";
import { NatsClient } from "./client.ts";
import { connectTo, openBucket } from "./connection.ts";
import { CLIENT_PACKAGES } from "./library.ts";
import { SETTINGS, TUNING } from "./settings.ts";

const WORKLOADS = ["set", "register", "queue", "sessions", "messages", "ranges"];

/** Debian's version is the default. A JetStream key-value bucket is a stream that a Raft group replicates. */
export const nats: DefinedSystem = defineSystem({
  name: "nats",
  summary: "NATS JetStream: a replicated key-value bucket and message streams",
  count: 3,
  nodeCounts: [3, 4, 5],
  packages: ["nats-server"],
  goModule: "github.com/nats-io/nats-server/v2",
  clientPackages: CLIENT_PACKAGES,
  command: ({ dataFolder }) => ["nats-server", "--config", `${dataFolder}/nats.conf`],
  files: ({ dataFolder, host, name, nodes, ports, settings }) => {
    const routes = nodes.map((node) => `nats://${node.host}:${node.ports.cluster}`);
    const config = {
      server_name: name,
      host,
      port: ports.client,
      jetstream: {
        store_dir: `${dataFolder}/jetstream`,
        max_file_store: 134_217_728,
        ...tunedValues(TUNING, settings, "_"),
      },
      // A cluster of one node never elects a leader.
      ...(nodes.length > 1 && {
        cluster: { name: CLUSTER_NAME, host, port: ports.cluster, routes },
      }),
    };
    return { "nats.conf": JSON.stringify(config) };
  },
  ports: { client: 4222, cluster: 6222 },
  dataFolder: "/data",
  diskMegabytes: 256,
  ready,
  readyTimeout: 30,
  isLeader,
  asRole: { ready: hasJetStream, setup: awaitPlacement },
  administration: NATS_ADMINISTRATION,
  client: NatsClient,
  // JetStream's election timeout is 4 to 9 seconds.
  failoverTime: 10,
  runDefaults: { timeLimit: 40 },
  versionCommand: ["nats-server", "--version"],
  runningVersion: async (node) => /"version":"(.*?)"/.exec(await firstResponse(node, ""))?.[1],
  loadShapes: ["valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: (given) => (isStale(given) ? ["sessions"] : WORKLOADS),
  claims,
  configurations: [
    {
      name: "three replicas",
      settings: {},
      workload: "set",
      shows: "lost-write",
      versions: { before: "2.9.21" },
      rationale:
        "two updates of the same revision can both succeed (github.com/nats-io/nats-server/issues/4320)",
    },
    {
      name: "three replicas",
      settings: {},
      workload: "set",
      versions: { from: "2.9.21" },
      rationale: "a majority stores each acknowledged write",
    },
    {
      name: "one replica",
      settings: { replicas: "1" },
      workload: "register",
      rationale:
        "linearizable: a single node serves all requests, and loses data only on power loss",
    },
    {
      name: "streams",
      settings: {},
      workload: "messages",
      rationale: "a majority stores each acknowledged message, which is delivered at least once",
    },
  ],
});

function isStale(given: Settings): boolean {
  return SETTINGS.read(given).reads === "direct";
}

/**
 * JetStream guarantees linearizable writes, but not that a read sees them: a follower or a deposed leader can serve it.
 * With one replica, there is no other node that could.
 */
function claims(given: Settings): ClaimDefinition {
  const { replicas } = SETTINGS.read(given);
  const isAlone = replicas === 1;
  const excluded = ["power-loss", replicas && "membership", isAlone && "hand-over"];
  const reads = isAlone ? "One node serves all requests" : "Reads can be stale";
  return {
    models: isAlone ? ["linearizable"] : ["no-lost-writes", "convergence"],
    sources: ["https://docs.nats.io/nats-concepts/jetstream"],
    tolerates: FAULT_NAMES.filter((name) => !excluded.includes(name)),
    assumptions: `${reads}, and there is no power loss: files are synced only every two minutes.`,
  };
}

async function isLeader(endpoint: ServerEndpoint): Promise<boolean> {
  const connection = await connectTo(endpoint);
  try {
    const { streamInfo } = await (await openBucket(connection, endpoint)).status();
    return streamInfo.cluster?.leader === endpoint.name;
  } finally {
    await connection.close();
  }
}

/** The bucket opens once a majority of the nodes has it. */
async function ready(endpoint: ServerEndpoint): Promise<boolean> {
  const connection = await connectTo(endpoint);
  try {
    await openBucket(connection, endpoint);
    return true;
  } finally {
    await connection.close();
  }
}
