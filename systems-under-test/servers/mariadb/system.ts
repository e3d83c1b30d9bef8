import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { listenAddressOf } from "../listen-address.ts";
import { tunedOptions } from "../server-settings.ts";
import { sqlClient } from "../sql/client.ts";
import { withSqlConnection } from "../sql/connection.ts";
import { SQL_WORKLOADS } from "../sql/workloads.ts";
import { DIALECT } from "./client.ts";
import { connectTo, createTable, greetingVersion } from "./connection.ts";
import { MAINTENANCE } from "./maintenance.ts";
import {
  checkSnapshotSetting,
  hasSnapshotIsolation,
  SETTINGS,
  snapshotOptionsOf,
  TUNING,
} from "./settings.ts";
import { START_SCRIPT } from "./start.ts";

/** Uses Debian's package: a single node with a configurable isolation level. */
export const mariadb: DefinedSystem = defineSystem({
  name: "mariadb",
  summary: "MariaDB: a single-node SQL database with a choice of isolation levels",
  count: 1,
  packages: ["mariadb-server"],
  program: "mariadbd",
  clientPackages: ["mysql2"],
  command: ({ dataFolder, host, port, settings }) => [
    ...["sh", `${dataFolder}/start`, `--bind-address=${listenAddressOf(host)}`, `--port=${port}`],
    `--transaction-isolation=${SETTINGS.read(settings).isolation}`,
    ...snapshotOptionsOf(settings).map((option) => `--${option}`),
    ...tunedOptions(TUNING, settings).map((option) => `--${option}`),
  ],
  files: () => ({ start: START_SCRIPT }),
  ports: { client: 3306 },
  dataFolder: "/data",
  diskMegabytes: 512,
  ready: (node) => withSqlConnection(connectTo(node), ({ query }) => query("SELECT 1")),
  readyTimeout: 40,
  setup: createTable,
  asRole: { ready: greetingVersion },
  client: sqlClient(DIALECT),
  runDefaults: { concurrency: "8n" },
  administration: { maintenance: MAINTENANCE },
  versionCommand: ["mariadbd", "--version"],
  loadShapes: ["statementPause", "valueSize"],
  settings: SETTINGS.list,
  checkSettings(settings, version) {
    SETTINGS.read(settings);
    checkSnapshotSetting(settings, version);
  },
  workloads: SQL_WORKLOADS,
  claims,
  configurations: [
    {
      name: "repeatable read",
      settings: {},
      workload: "list-append",
      breaks: ["snapshot-isolation"],
      versions: { before: "11.6.2" },
      rationale: "a write applies to the latest version, not the one that the transaction read",
    },
    {
      name: "snapshot isolation",
      settings: { "innodb-snapshot-isolation": "on" },
      workload: "list-append",
      breaks: ["serializable"],
      versions: { from: "10.11.8" },
      rationale: "a write fails if its row changed after the snapshot, but write skew is possible",
    },
    {
      name: "serializable",
      settings: { isolation: "serializable" },
      workload: "list-append",
      rationale: "each read takes a lock that is held until the transaction ends",
    },
  ],
});

/** MariaDB does not document Adya's repeatable read, which forbids write skew, or real-time order for transactions. */
function claims(given: Settings, _workload?: string, version?: string): ClaimDefinition {
  const { isolation } = SETTINGS.read(given);
  const isSnapshot = hasSnapshotIsolation(given, version);
  const repeatableRead = isSnapshot ? "snapshot-isolation" : "read-committed";
  const isUndefined = isolation === "repeatable-read" && !isSnapshot;
  return {
    models: [isolation === "repeatable-read" ? repeatableRead : isolation, "linearizable"],
    sources: [
      "https://mariadb.com/docs/server/reference/sql-statements/administrative-sql-statements/set-commands/set-transaction",
    ],
    assumptions: isUndefined
      ? "There is a single node. Without innodb_snapshot_isolation, REPEATABLE READ allows lost updates."
      : "There is a single node.",
  };
}
