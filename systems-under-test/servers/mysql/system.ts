import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { DIALECT } from "../mariadb/client.ts";
import { connectTo, createTable, greetingVersion } from "../mariadb/connection.ts";
import { MAINTENANCE } from "../mariadb/maintenance.ts";
import { TUNING as INNODB_TUNING, ISOLATION } from "../mariadb/settings.ts";
import { defineServerSettings, tunedOptions, VERSION_SETTINGS } from "../server-settings.ts";
import { sqlClient } from "../sql/client.ts";
import { withSqlConnection } from "../sql/connection.ts";
import { TABLES_SETTING } from "../sql/tables.ts";
import { SQL_WORKLOADS } from "../sql/workloads.ts";
import { FILES } from "./start.ts";

/** The option for the size of the redo log differs between versions. */
const { "innodb-log-file-size": _, ...TUNING } = INNODB_TUNING;

const SETTINGS = defineServerSettings("mysql", {
  isolation: ISOLATION,
  ...VERSION_SETTINGS,
  ...TABLES_SETTING,
  ...TUNING,
});

/** Uses conda-forge's builds: a single node with a configurable isolation level. */
export const mysql: DefinedSystem = defineSystem({
  name: "mysql",
  summary: "MySQL: a single-node SQL database with a choice of isolation levels",
  count: 1,
  condaPackage: "mysql=8.4",
  clientPackages: ["mysql2"],
  command: ({ dataFolder, host, port, settings }) => [
    ...["sh", `${dataFolder}/start`, `--bind-address=${host}`, `--port=${port}`],
    `--transaction-isolation=${SETTINGS.read(settings).isolation}`,
    ...tunedOptions(TUNING, settings).map((option) => `--${option}`),
  ],
  files: () => FILES,
  ports: { client: 3306 },
  dataFolder: "/data",
  diskMegabytes: 1_024,
  ready: (node) => withSqlConnection(connectTo(node), ({ query }) => query("SELECT 1")),
  readyTimeout: 90,
  setup: createTable,
  asRole: { ready: greetingVersion },
  client: sqlClient(DIALECT),
  administration: { maintenance: MAINTENANCE },
  runDefaults: { concurrency: "8n" },
  runningVersion: greetingVersion,
  loadShapes: ["statementPause", "valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: SQL_WORKLOADS,
  claims,
});

function claims(given: Settings): ClaimDefinition {
  const isSerializable = SETTINGS.read(given).isolation === "serializable";
  return {
    models: [isSerializable ? "serializable" : "read-committed", "linearizable"],
    sources: ["https://dev.mysql.com/doc/en/innodb-consistent-read.html"],
    assumptions: isSerializable
      ? "There is a single node."
      : "There is a single node. A write applies to the latest version of a row, even at REPEATABLE READ.",
  };
}
