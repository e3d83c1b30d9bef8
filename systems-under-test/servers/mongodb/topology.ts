import type { ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import { UsageError } from "../../../harness/core/errors.ts";
import { inCamelCase } from "../../../harness/system/settings.ts";
import type { Settings } from "../../../harness/system/system.ts";
import { listenAddressOf } from "../listen-address.ts";
import { tunedOptions } from "../server-settings.ts";
import { SETTINGS, TUNING } from "./settings.ts";

export interface ReplicaSet<Node> {
  readonly name: string;
  readonly members: readonly Node[];
}

/** Without a router, the only "shard" is a plain replica set. */
interface Topology<Node> {
  readonly router?: Node;
  readonly configServer?: Node;
  readonly shards: readonly ReplicaSet<Node>[];
}

export const CONFIG_SET = "config";

export function nodeCountOf(settings: Settings): number {
  const { shards } = SETTINGS.read(settings);
  return shards === 0 ? 3 : 2 + shards;
}

/** With shards, the first node is the router, the second is the config server, and the others join the shards in turn. */
export function topologyOf<Node>(cluster: {
  readonly nodes: readonly Node[];
  readonly settings: Settings;
}): Topology<Node> {
  const { nodes, settings } = cluster;
  const { shards: length } = SETTINGS.read(settings);
  if (length === 0) return { shards: [{ name: "faultline", members: nodes }] };
  const [router, configServer, ...others] = nodes;
  if (!router || !configServer || others.length < length)
    throw new UsageError(
      `shards=${length} needs at least ${nodeCountOf(settings)} nodes, but the node count is ${nodes.length}`,
    );
  const shards = Array.from({ length }, (_, shard) => ({
    name: `shard${shard + 1}`,
    members: others.filter((_, at) => at % length === shard),
  }));
  return { router, configServer, shards };
}

export function commandOf(node: ServerNode): readonly string[] {
  const { configServer, router, shards } = topologyOf(node);
  const listen = [`--bind_ip=${listenAddressOf(node.host)}`, `--port=${node.port}`];
  if (configServer && router?.name === node.name)
    return [
      "mongos",
      `--configdb=${CONFIG_SET}/${configServer.host}:${configServer.port}`,
      ...listen,
    ];
  const shard = shards.find(({ members }) => members.some(({ name }) => name === node.name));
  // A router that crashes leaves its transactions open, which by default block their documents for a minute.
  const part = shard
    ? ["--shardsvr", "--setParameter=transactionLifetimeLimitSeconds=5"]
    : ["--configsvr"];
  return [
    "mongod",
    `--replSet=${shard?.name ?? CONFIG_SET}`,
    ...(router ? part : []),
    ...listen,
    `--dbpath=${node.dataFolder}`,
    "--wiredTigerCacheSizeGB=0.25",
    ...tunedOptions(TUNING, node.settings).map((option) => `--setParameter=${inCamelCase(option)}`),
  ];
}
