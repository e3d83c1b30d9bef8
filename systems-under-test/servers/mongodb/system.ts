import type { ServerCluster } from "../../../harness/cluster/server/server.ts";
import { UsageError } from "../../../harness/core/errors.ts";
import { installedVersion } from "../../../harness/core/optional-packages.ts";
import { isAtLeast } from "../../../harness/core/values/version-order.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { pollUntil } from "../poll-until.ts";
import { MongodbClient } from "./client.ts";
import { roleOf, withClient } from "./connection.ts";
import { SETTINGS } from "./settings.ts";

/** Uses conda-forge's builds. In containers, the vendor's image comes first if Docker has it. */
export const mongodb: DefinedSystem = defineSystem({
  name: "mongodb",
  summary: "MongoDB: a replicated document store (conda-forge; public image not run yet)",
  count: 3,
  image: "mongo:7.0",
  commandInImage: true,
  program: "mongod",
  condaPackage: "mongodb",
  clientPackages: ["mongodb"],
  command: ({ dataFolder, port }) => [
    "mongod",
    "--replSet=faultline",
    "--bind_ip_all",
    `--port=${port}`,
    `--dbpath=${dataFolder}`,
    "--wiredTigerCacheSizeGB=0.25",
  ],
  ports: { client: 27017 },
  dataFolder: "/data/db",
  // The journal alone takes 200 MB.
  diskMegabytes: 1_024,
  ready: (node) => withClient(node, roleOf),
  readyTimeout: 40,
  setup,
  isLeader: async (node) => (await withClient(node, roleOf)).isWritablePrimary,
  client: MongodbClient,
  versionCommand: ["mongod", "--version"],
  runningVersion: (node) =>
    withClient(node, async (client) => (await client.db().admin().buildInfo()).version),
  settings: SETTINGS.list,
  checkSettings,
  workloads: ["register", "set", "queue", "sessions"],
  claims,
});

function checkSettings(given: Settings, version?: string): void {
  SETTINGS.read(given);
  const client = installedVersion("mongodb");
  if (version && !isAtLeast(version, "4.4") && client && isAtLeast(client, "7"))
    throw new UsageError(
      `MongoDB ${version} needs version 6 of the package mongodb, but ${client} is installed`,
      {
        hint: "Install it in the same project as Faultline: npm install --save-dev mongodb@6",
      },
    );
}

/** Initiates the replica set, and waits until each node knows the primary. */
async function setup({ nodes, signal }: ServerCluster): Promise<void> {
  const members = nodes.map(({ address: { host, port } }, _id) => ({
    _id,
    host: `${host}:${port}`,
  }));
  const settings = { electionTimeoutMillis: 1_000, heartbeatIntervalMillis: 250 };
  const replSetInitiate = { _id: "faultline", members, settings };
  for (const node of nodes)
    await pollUntil(`${node.name} to join the replica set`, signal, () =>
      withClient(node, async (client) => {
        const { isWritablePrimary, primary, secondary } = await roleOf(client);
        if (isWritablePrimary || secondary) return primary !== null;
        if (node === nodes[0]) await client.db("admin").command({ replSetInitiate });
        return false;
      }),
    );
}

/** Without a majority write concern, acknowledged writes can be lost when a new primary is elected. */
function claims(given: Settings): ClaimDefinition {
  const { reads, writes } = SETTINGS.read(given);
  const isSafe = reads === "linearizable" && writes === "majority";
  return {
    models: isSafe ? ["linearizable"] : null,
    sources: ["https://mongodb.com/docs/manual/reference/read-concern-linearizable"],
    assumptions: isSafe
      ? "A majority of nodes can reach each other, and disks do not lose synced data."
      : "No other primary is elected.",
  };
}
