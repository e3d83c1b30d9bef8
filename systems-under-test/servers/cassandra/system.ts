import type { ServerCluster, ServerEndpoint } from "../../../harness/cluster/server/server.ts";
import { FAULT_NAMES, type FaultName } from "../../../harness/core/faults/faults.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { pollUntil } from "../poll-until.ts";
import { CassandraClient } from "./client.ts";
import { connectTo } from "./connection.ts";
import { SETTINGS } from "./settings.ts";

/** The faults that end a node without a clean shutdown. */
const CRASHES: readonly FaultName[] = ["kill", "power-loss", "memory"];

const SCHEMA = [
  "CREATE KEYSPACE IF NOT EXISTS faultline WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
  "CREATE TABLE IF NOT EXISTS faultline.kv (k text PRIMARY KEY, value text)",
];

/** Uses the official image and its default command. */
export const cassandra: DefinedSystem = defineSystem({
  name: "cassandra",
  summary: "Cassandra: a replicated wide-column store",
  experimental: "the definition has never run against a real Cassandra server",
  count: 3,
  image: "cassandra:5.0",
  clientPackages: ["cassandra-driver"],
  ports: { cql: 9042, storage: 7000 },
  dataFolder: "/var/lib/cassandra",
  diskMegabytes: 1_024,
  env: ({ nodes }) => ({
    // Seed nodes join without waiting for other nodes.
    CASSANDRA_SEEDS: nodes.map(({ host }) => host).join(),
    MAX_HEAP_SIZE: "512M",
    HEAP_NEWSIZE: "128M",
  }),
  ready,
  readyTimeout: 180,
  setup,
  client: CassandraClient,
  runDefaults: { faultInterval: 10, timeLimit: 55 },
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: ["register", "set", "queue", "sessions"],
  claims,
});

/** A node is ready once it knows all its peers. */
async function ready(node: ServerEndpoint): Promise<boolean> {
  return (await countRows(node, "SELECT peer FROM system.peers")) >= node.nodes.length - 1;
}

/** Creates the table through the first node, and waits until each node has it. */
async function setup({ nodes, signal }: ServerCluster): Promise<void> {
  for (const [at, node] of nodes.entries())
    for (const text of [...(at === 0 ? SCHEMA : []), "SELECT k FROM faultline.kv LIMIT 1"])
      await pollUntil(`${node.name} to have the table`, signal, () => countRows(node, text));
}

async function countRows(node: ServerEndpoint, text: string): Promise<number> {
  const client = await connectTo(node);
  const { rowLength } = await client.execute(text).finally(() => client.shutdown());
  return rowLength;
}

/** A write is acknowledged before its commit log entry is marked as valid (every 100 ms) or synced (every 10 s). */
function claims(given: Settings): ClaimDefinition {
  const isConditional = SETTINGS.read(given).operations === "conditional";
  return {
    models: isConditional ? ["linearizable"] : null,
    sources: ["https://cassandra.apache.org/doc/latest/cassandra/architecture/guarantees.html"],
    tolerates: FAULT_NAMES.filter((name) => !CRASHES.includes(name)),
    assumptions: isConditional
      ? "A majority of replicas can reach each other, and no node crashes: a crash drops the last 100 ms of the commit log."
      : "Clocks are synchronized: of two writes, the one with the later timestamp wins.",
  };
}
