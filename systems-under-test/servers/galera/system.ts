import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import { DIALECT } from "../mariadb/client.ts";
import { createTable } from "../mariadb/connection.ts";
import { MAINTENANCE } from "../mariadb/maintenance.ts";
import { checkSnapshotSetting } from "../mariadb/settings.ts";
import { sqlClient } from "../sql/client.ts";
import { SQL_WORKLOADS } from "../sql/workloads.ts";
import { filesOf } from "./files.ts";
import { isReady, recover } from "./recover.ts";
import { SETTINGS } from "./settings.ts";

/** A node first catches up with the others, so that rows that are late do not look lost. */
const scan = (table: string, index: boolean) =>
  `SET STATEMENT wsrep_sync_wait = 1 FOR ${DIALECT.rows.scan(table, index)}`;

class GaleraClient extends sqlClient({
  ...DIALECT,
  begin: () => ["START TRANSACTION"],
  rows: { ...DIALECT.rows, scan },
}) {
  /** Every node serves reads from its own copy. */
  async readReplica(keys: readonly string[]) {
    const reads = await this.txn(keys.map((key) => ["r", key, null]));
    return reads.map(([, , value]) => value);
  }
}

/** Uses Debian's packages. Every node accepts reads and writes, and certifies every transaction. */
export const galera: DefinedSystem = defineSystem({
  name: "galera",
  summary: "MariaDB with Galera: a multi-primary SQL cluster",
  count: 3,
  nodeCounts: [1, 3],
  packages: ["mariadb-server", "galera-4"],
  program: "/usr/lib/galera/libgalera_smm.so",
  clientPackages: ["mysql2"],
  command: ({ dataFolder }) => ["sh", `${dataFolder}/start`],
  files: filesOf,
  ports: { client: 3306, group: 4567, changes: 4568, copies: 4444 },
  dataFolder: "/data",
  diskMegabytes: 512,
  ready: isReady,
  readyTimeout: 60,
  setup: createTable,
  recover,
  client: GaleraClient,
  // Nodes detect a failed peer after 1.5 seconds.
  runDefaults: { faultInterval: 10, concurrency: "8n", timeLimit: 40 },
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
      name: "three nodes",
      settings: {},
      workload: "list-append",
      breaks: ["snapshot-isolation"],
      versions: { before: "11.6.2" },
      rationale: "as on one node, a write applies to the latest version, not the one read",
    },
    {
      name: "synced log",
      settings: {},
      workload: "set",
      rationale: "a node syncs its log before it acknowledges a commit",
    },
  ],
});

/** The documentation lists lost updates and stale reads as known limitations, whatever the settings. */
function claims(): ClaimDefinition {
  return {
    models: ["read-committed", "no-lost-writes"],
    sources: [
      "https://mariadb.com/docs/galera-cluster/reference",
      "https://mariadb.com/docs/galera-cluster/reference/mariadb-galera-cluster-known-limitations",
    ],
    assumptions: "Updates can be lost in a read-modify-write transaction, and reads can be stale.",
  };
}
