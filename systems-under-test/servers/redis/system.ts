import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { RedisClient } from "./client.ts";
import { filesOf } from "./files.ts";
import { roleOf } from "./role.ts";
import { SETTINGS } from "./settings.ts";

const DOCS = "https://redis.io/docs/latest/operate/oss_and_stack/management";

/** Uses Debian's package: a primary and replicas, with a Sentinel on each node. */
export const redis: DefinedSystem = defineSystem({
  name: "redis",
  summary: "Redis: a primary and replicas, with Sentinel failover",
  count: 3,
  // Sentinel needs three nodes, and writes that wait for replicas need those replicas.
  nodeCounts(given) {
    const { failover, minReplicasToWrite, wait } = SETTINGS.read(given);
    return failover === "no" && minReplicasToWrite + wait === 0 ? [1, 3] : [3, 4, 5];
  },
  packages: ["redis-server"],
  program: "redis-server",
  condaPackage: "redis-server",
  clientPackages: ["ioredis"],
  command: ({ dataFolder }) => ["sh", `${dataFolder}/start`],
  files: filesOf,
  ports: { client: 6379, sentinel: 26379 },
  dataFolder: "/data",
  diskMegabytes: 256,
  ready: async (endpoint) => (await roleOf(endpoint)).isReady,
  readyTimeout: 20,
  isLeader: async (endpoint) => (await roleOf(endpoint)).isPrimary,
  asRole: {},
  client: RedisClient,
  versionCommand: ["redis-server", "--version"],
  loadShapes: ["valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: ["set", "register", "sessions", "list-append", "rw-register", "queue", "ranges"],
  claims,
  configurations: [
    {
      name: "failover",
      settings: {},
      workload: "set",
      shows: "lost-write",
      rationale:
        "writes are lost if the new primary has not received them, or if a primary restarts empty before a failover",
    },
    {
      name: "no failover",
      settings: { failover: "no", appendonly: "yes", appendfsync: "always" },
      workload: "register",
      rationale: "linearizable: a single node serves all requests, and syncs before it replies",
    },
  ],
});

/** With Sentinel failover, Redis guarantees nothing, so each workload is checked against its default model. */
function claims(given: Settings): ClaimDefinition {
  const { appendfsync, appendonly, failover } = SETTINGS.read(given);
  const isOneNode = failover === "no" && appendonly === "yes" && appendfsync === "always";
  return {
    models: isOneNode ? ["linearizable", "strict-serializable"] : null,
    sources: [`${DOCS}/${isOneNode ? "persistence" : "sentinel"}/`],
    assumptions: isOneNode
      ? "The first node is always the primary. It runs one command at a time, and syncs each write before it replies."
      : "The last failover wins. Writes that the new primary lacks are lost, even if they were acknowledged.",
  };
}
