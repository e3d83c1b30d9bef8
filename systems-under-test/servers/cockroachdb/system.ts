import type { ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import { FAULT_NAMES } from "../../../harness/core/faults/faults.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { listenAddressOf } from "../listen-address.ts";
import { acceptsConnections, createTable } from "../postgresql/connection.ts";
import { sqlClient } from "../sql/client.ts";
import { withSqlConnection } from "../sql/connection.ts";
import { SQL_WORKLOADS } from "../sql/workloads.ts";
import { COCKROACH_DIALECT, connectToCockroach } from "./client.ts";
import { SETTINGS } from "./settings.ts";

/** Uses the vendor's image, whose entrypoint passes a command that starts with `bash` to bash. */
export const cockroachdb: DefinedSystem = defineSystem({
  name: "cockroachdb",
  summary: "CockroachDB: a distributed SQL database",
  experimental: "the definition has never run against a real CockroachDB server",
  count: 3,
  image: "cockroachdb/cockroach:v24.3.0",
  commandInImage: true,
  program: "cockroach",
  clientPackages: ["pg"],
  command: ({ dataFolder }) => ["bash", `${dataFolder}/start`],
  files: (node) => ({ start: startScript(node) }),
  ports: { sql: 26257, http: 8080 },
  dataFolder: "/cockroach/cockroach-data",
  diskMegabytes: 1_024,
  logs: ["store/logs/cockroach.log"],
  ready: (node) => withSqlConnection(connectToCockroach(node), ({ query }) => query("SELECT 1")),
  readyTimeout: 60,
  setup: (cluster) => createTable(cluster, connectToCockroach),
  asRole: { ready: (node) => acceptsConnections(node, "root") },
  client: sqlClient(COCKROACH_DIALECT),
  // Other nodes need a few seconds to take over a failed node's ranges.
  runDefaults: { faultInterval: 10, timeLimit: 55 },
  versionCommand: ["cockroach", "version"],
  loadShapes: ["statementPause", "valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  // The scans of `rows` use settings of PostgreSQL's planner.
  workloads: SQL_WORKLOADS.filter((name) => name !== "rows"),
  claims,
});

/** Documented: reads are never stale, but a reader can see a transaction and miss an earlier one on other keys. */
function claims(given: Settings): ClaimDefinition {
  const { isolation } = SETTINGS.read(given);
  return {
    models: [isolation, "linearizable"],
    sources: ["https://www.cockroachlabs.com/docs/v26.3/architecture/transaction-layer"],
    tolerates: FAULT_NAMES.filter((name) => name !== "clock"),
    assumptions: "A majority of nodes can reach each other, and clocks differ by less than 500 ms.",
  };
}

/** The first node initializes the cluster. If the cluster already exists, `init` reports that and the loop ends. */
function startScript({ dataFolder, host, name, nodes, ports }: ServerNode): string {
  const address = `${host}:${ports.sql}`;
  const listen = listenAddressOf(host);
  const join = nodes.map((node) => `${node.host}:${node.ports.sql}`).join();
  const initialize = `until cockroach init --insecure --host=${address} 2>&1 | grep -q initialized; do sleep 0.5; done &`;
  return `
COCKROACH_SKIP_ENABLING_DIAGNOSTIC_REPORTING=true
${name === nodes[0]?.name ? initialize : ""}
exec cockroach start --insecure --store=${dataFolder}/store --join=${join} \\
  --listen-addr=${listen}:${ports.sql} --advertise-addr=${address} --http-addr=${listen}:${ports.http} \\
  --cache=64MiB --max-sql-memory=64MiB
`;
}
