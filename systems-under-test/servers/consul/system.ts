import type { ServerEndpoint, ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import { type DefinedSystem, defineSystem } from "../../../harness/system/define-system.ts";
import type { ClaimDefinition } from "../../../harness/system/definition.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { listenAddressOf } from "../listen-address.ts";
import { tunedValues } from "../server-settings.ts";
import { ConsulClient } from "./client.ts";
import { SETTINGS, TUNING } from "./settings.ts";

const WORKLOADS = ["register", "set", "queue", "sessions"];

/** Uses the conda-forge build for local processes, and the vendor's image for containers. */
export const consul: DefinedSystem = defineSystem({
  name: "consul",
  summary: "Consul: a Raft-based key-value store (conda-forge; public image not run yet)",
  count: 3,
  nodeCounts: [1, 3, 4, 5],
  image: "hashicorp/consul:1.20",
  commandInImage: true,
  program: "consul",
  condaPackage: "consul",
  command: ({ dataFolder }) => ["consul", "agent", `-config-file=${dataFolder}/consul.json`],
  files: (node) => ({ "consul.json": JSON.stringify(configurationOf(node)) }),
  ports: { http: 8500, server: 8300, serf_lan: 8301 },
  dataFolder: "/consul/data",
  diskMegabytes: 256,
  ready: async (endpoint) => (await leaderOf(endpoint)) !== "",
  readyTimeout: 30,
  isLeader: async (endpoint) => {
    const { host, ports } = endpoint.address;
    return (await leaderOf(endpoint)) === `${host}:${ports.server}`;
  },
  client: ConsulClient,
  versionCommand: ["consul", "version"],
  loadShapes: ["valueSize"],
  settings: SETTINGS.list,
  checkSettings: SETTINGS.read,
  workloads: (given) => (isSafe(given) ? WORKLOADS : ["sessions"]),
  claims,
});

function configurationOf({ dataFolder, host, name, nodes, ports, settings }: ServerNode): object {
  return {
    server: true,
    node_name: name,
    data_dir: `${dataFolder}/consul`,
    bind_addr: host,
    client_addr: listenAddressOf(host),
    ports: { ...ports, serf_wan: -1, dns: -1 },
    bootstrap_expect: nodes.length,
    retry_join: nodes.map((node) => `${node.host}:${node.ports.serf_lan}`),
    retry_interval: "1s",
    // Use the election timing that is recommended for production.
    performance: { raft_multiplier: 1 },
    // Keep unreachable servers as members.
    autopilot: { cleanup_dead_servers: false },
    // The update check would contact HashiCorp.
    disable_update_check: true,
    ...tunedValues(TUNING, settings, "_"),
  };
}

/** Returns the leader's `host:port` according to this node, or an empty string if the node knows no leader. */
async function leaderOf({ url }: ServerEndpoint): Promise<string> {
  const response = await fetch(`${url}/v1/status/leader`);
  return response.ok ? ((await response.json()) as string) : "";
}

/** Per the documentation, only this mode prevents a deposed leader from serving reads. */
function isSafe(given: Settings): boolean {
  return SETTINGS.read(given).reads === "consistent";
}

function claims(given: Settings): ClaimDefinition {
  return {
    models: isSafe(given) ? ["linearizable"] : ["convergence"],
    sources: ["https://developer.hashicorp.com/consul/api-docs/features/consistency"],
    assumptions: isSafe(given)
      ? "A majority of nodes can reach each other, and disks do not lose synced data."
      : "Reads can be stale, and can go back in time after a node was unavailable.",
  };
}
