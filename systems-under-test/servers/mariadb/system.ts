import { FAULT_NAMES } from "../../../harness/core/faults.ts";
import type { Claim, Settings, System } from "../../../harness/system/system.ts";
import { sqlClient } from "../sql/client.ts";
import { SQL_WORKLOADS } from "../sql/workloads.ts";
import { DIALECT } from "./client.ts";
import { isReady } from "./connection.ts";
import { ISOLATION_MODELS, SETTINGS } from "./settings.ts";
import { START_SCRIPT } from "./start.ts";

/** Uses Debian's package: a single node with a configurable isolation level. */
export const mariadb: System = {
  name: "mariadb",
  summary: "MariaDB: a single-node SQL database with a choice of isolation levels",
  nodes: {
    kind: "server",
    packages: ["mariadb-server"],
    program: "mariadbd",
    clientPackages: ["mysql2"],
    command: ({ dataFolder, port }) => ["sh", `${dataFolder}/start`, `--port=${port}`],
    files: () => ({ start: START_SCRIPT }),
    ports: { client: 3306 },
    dataFolder: "/data",
    diskMegabytes: 512,
    ready: isReady,
    readyTimeoutMs: 40_000,
    client: sqlClient(DIALECT),
  },
  nodeCount: 1,
  runDefaults: { concurrency: "8n" },
  hasLeaders: false,
  bugs: [],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: SQL_WORKLOADS,
  claimOf,
  configurations: [
    {
      name: "repeatable read",
      settings: {},
      workload: "list-append",
      breaks: [],
      shows: "G-single",
      theory: "a write applies to the latest version, not the one that the transaction read",
    },
    {
      name: "serializable",
      settings: { isolation: "serializable" },
      workload: "list-append",
      breaks: [],
      theory: "each read takes a lock that is held until the transaction ends",
    },
  ],
};

function claimOf(given: Settings): Claim {
  return {
    models: ISOLATION_MODELS[SETTINGS.read(given).isolation],
    tolerates: FAULT_NAMES,
    assumptions: "There is a single node, so the system is unavailable while that node is down.",
  };
}
