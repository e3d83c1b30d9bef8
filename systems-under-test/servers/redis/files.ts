import type { ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import { sharesNetwork } from "../listen-address.ts";
import { tunedValues } from "../server-settings.ts";
import { SETTINGS, TUNING } from "./settings.ts";

/**
 * A server and its Sentinel form one node and stop together. Sentinels wait four publish periods before they demote an
 * old primary, which is eight seconds by default, so the script shortens the period.
 */
function startScript({ host, port, ports }: ServerNode): string {
  const bind = sharesNetwork(host) ? `--bind ${host}` : "";
  return `
cd "$(dirname "$0")"
if [ -e sentinel.conf ]; then
  redis-server sentinel.conf --sentinel ${bind} &
  until redis-cli -h ${host} -p ${ports.sentinel} SENTINEL DEBUG PUBLISH-PERIOD 500; do sleep 0.1; done &
fi
# A role can replace redis.conf, and the other nodes must still reach the server.
exec redis-server redis.conf ${bind} --port ${port} --protected-mode no
`;
}

/** Redis and Sentinel both rewrite their configuration files when roles change. */
export function filesOf(node: ServerNode): Readonly<Record<string, string>> {
  const { failover } = SETTINGS.read(node.settings);
  const server = { start: startScript(node), "redis.conf": textOf(serverLines(node)) };
  return failover === "no" ? server : { ...server, "sentinel.conf": textOf(sentinelLines(node)) };
}

function serverLines({ host, name, nodes, port, settings }: ServerNode): readonly string[] {
  const { appendfsync, appendonly, minReplicasToWrite } = SETTINGS.read(settings);
  const [first] = nodes;
  return [
    `port ${port}`,
    "protected-mode no",
    `replica-announce-ip ${host}`,
    "repl-diskless-sync-delay 0",
    "repl-ping-replica-period 1",
    `appendonly ${appendonly}`,
    `appendfsync ${appendfsync}`,
    `min-replicas-to-write ${minReplicasToWrite}`,
    "min-replicas-max-lag 1",
    ...Object.entries(tunedValues(TUNING, settings)).map((entry) => entry.join(" ")),
    ...(first && first.name !== name ? [`replicaof ${first.host} ${first.port}`] : []),
  ];
}

function sentinelLines({ host, nodes, ports, settings }: ServerNode): readonly string[] {
  const [first] = nodes;
  const { downAfterMilliseconds } = SETTINGS.read(settings);
  const majority = Math.floor(nodes.length / 2) + 1;
  return [
    `port ${ports.sentinel}`,
    "protected-mode no",
    `sentinel announce-ip ${host}`,
    `sentinel monitor kv ${first?.host} ${first?.port} ${majority}`,
    `sentinel down-after-milliseconds kv ${downAfterMilliseconds}`,
    // After a split vote, Sentinels wait twice this long.
    `sentinel failover-timeout kv ${3 * downAfterMilliseconds}`,
  ];
}

function textOf(lines: readonly string[]): string {
  return `${lines.join("\n")}\n`;
}
