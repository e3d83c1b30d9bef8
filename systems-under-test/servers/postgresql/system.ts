import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { tunedOptions } from "../server-settings.ts";
import { sqlClient } from "../sql/client.ts";
import { withSqlConnection } from "../sql/connection.ts";
import { SQL_WORKLOADS } from "../sql/workloads.ts";
import { DIALECT } from "./client.ts";
import { acceptsConnections, connectTo, createTable, runningVersion } from "./connection.ts";
import { MAINTENANCE } from "./maintenance.ts";
import { ISOLATION_MODELS, SETTINGS, TUNING } from "./settings.ts";
import { START_SCRIPT, VERSION_COMMAND } from "./start.ts";

/** A single node with a configurable isolation level. Debian's version is the default. */
export const postgresql: DefinedSystem = defineSystem({
  name: "postgresql",
  summary: "PostgreSQL: a single-node SQL database with a choice of isolation levels",
  count: 1,
  packages: ["postgresql"],
  condaPackage: "postgresql",
  program: "/usr/lib/postgresql",
  clientPackages: ["pg"],
  command: ({ dataFolder, host, port, settings }) => [
    ...["sh", `${dataFolder}/start`, "-h", host, "-p", String(port)],
    `--default_transaction_isolation=${SETTINGS.read(settings).isolation.replace("-", " ")}`,
    ...tunedOptions(TUNING, settings).map((option) => `--${option}`),
  ],
  files: () => ({ start: START_SCRIPT }),
  ports: { client: 5432 },
  dataFolder: "/data",
  diskMegabytes: 512,
  ready: (node) => withSqlConnection(connectTo(node), ({ query }) => query("SELECT 1")),
  readyTimeout: 30,
  setup: (cluster) => createTable(cluster, connectTo),
  asRole: { ready: (node) => acceptsConnections(node) },
  client: sqlClient(DIALECT),
  runDefaults: { concurrency: "8n" },
  administration: { maintenance: MAINTENANCE },
  versionCommand: VERSION_COMMAND,
  runningVersion,
  loadShapes: ["statementPause", "valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: SQL_WORKLOADS,
  claims,
  configurations: [
    {
      name: "repeatable read",
      settings: { isolation: "repeatable-read" },
      workload: "write-skew",
      breaks: ["serializable"],
      rationale: "snapshot isolation: two transactions can each write what the other has read",
    },
    {
      name: "read committed",
      settings: { isolation: "read-committed" },
      workload: "list-append",
      breaks: ["repeatable-read"],
      rationale: "each statement sees the data that was committed when the statement started",
    },
    {
      name: "serializable",
      settings: {},
      workload: "list-append",
      rationale:
        "serializable snapshot isolation aborts one of the transactions whose reads and writes conflict (Ports and Grittner 2012)",
    },
  ],
});

function claims(given: Settings): ClaimDefinition {
  return {
    models: ISOLATION_MODELS[SETTINGS.read(given).isolation],
    sources: ["https://www.postgresql.org/docs/current/transaction-iso.html"],
    assumptions: "There is a single node, and a snapshot includes all earlier commits.",
  };
}
