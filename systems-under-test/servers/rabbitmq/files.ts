import { createHash } from "node:crypto";
import type { ServerNode } from "../../../harness/cluster/server/endpoint.ts";
import { sharesNetwork } from "../listen-address.ts";
import { tunedOptions } from "../server-settings.ts";
import { SETTINGS, TUNING } from "./settings.ts";

/** The Erlang cookie with which the nodes authenticate each other. */
const COOKIE = "faultline";
/** Seconds after which a silent node is considered down. The default is 60. */
const TICK_TIME_S = 1;
/**
 * Unlike RabbitMQ's own options, these also apply to the short-lived Erlang node that starts the port mapper. The syslog
 * client opens a UDP socket even if it is unused.
 */
const ERLANG_ON_LOOPBACK = `export ERL_EPMD_ADDRESS=127.0.0.1
export ERL_AFLAGS="-kernel inet_dist_use_interface {127,0,0,1} -syslog protocol {rfc3164,udp,[{ip,{127,0,0,1}}]} $ERL_AFLAGS"`;

/** Erlang's port mapper (epmd) leaves the node's process group, so a PID namespace makes it exit with the node. */
function startScript({ host, name, nodes, ports }: ServerNode): string {
  const [first] = nodes;
  return `
cd "$(dirname "$0")"
export HOME="$PWD/home"
mkdir -p "$HOME"
# Synced, because Erlang refuses to start with the empty file that a power loss would leave.
[ -e "$HOME/.erlang.cookie" ] || (umask 377 && echo ${COOKIE} >"$HOME/.erlang.cookie" && sync "$HOME/.erlang.cookie")
export RABBITMQ_USE_LONGNAME=true RABBITMQ_NODENAME="${name}@${host}" RABBITMQ_DIST_PORT=${ports.distribution}
export ERL_EPMD_PORT=${ports.epmd} RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="-kernel net_ticktime ${TICK_TIME_S}"
${sharesNetwork(host) ? ERLANG_ON_LOOPBACK : ""}
export RABBITMQ_MNESIA_BASE="$HOME" RABBITMQ_LOG_BASE="$HOME" RABBITMQ_LOGS=- RABBITMQ_PID_FILE="$HOME/pid"
export RABBITMQ_CONFIG_FILE="$PWD/rabbitmq.conf" RABBITMQ_ENABLED_PLUGINS_FILE="$PWD/plugins" RABBITMQ_CONF_ENV_FILE=/dev/null
# Forming a cluster from several nodes at once is racy, so the first node forms it and the others join.
[ ${name} = ${first?.name} ] || [ -d "$HOME/$RABBITMQ_NODENAME" ] ||
  timeout 60 bash -c 'until (: </dev/tcp/${first?.host}/${first?.port}) 2>/dev/null; do sleep 0.2; done'
alone="unshare --pid --fork --kill-child"
$alone true 2>/dev/null || alone=
exec $alone /usr/lib/rabbitmq/bin/rabbitmq-server
`;
}

export function filesOf(node: ServerNode): Readonly<Record<string, string>> {
  // RabbitMQ 4 refuses to start with a mirroring policy.
  const policies = SETTINGS.read(node.settings).queues === "mirrored" ? [MIRRORING] : [];
  return {
    start: startScript(node),
    plugins: "[].",
    "rabbitmq.conf": configurationOf(node),
    "definitions.json": JSON.stringify({ ...DEFINITIONS, policies }),
  };
}

function configurationOf({
  dataFolder,
  host,
  name: own,
  nodes,
  ports,
  settings,
}: ServerNode): string {
  const { partitionHandling } = SETTINGS.read(settings);
  const lines = [
    `listeners.tcp.default = ${sharesNetwork(host) ? `${host}:` : ""}${ports.client}`,
    "loopback_users = none",
    `load_definitions = ${dataFolder}/definitions.json`,
    `cluster_partition_handling = ${partitionHandling}`,
    "cluster_formation.peer_discovery_backend = classic_config",
    ...nodes.map(
      (it, at) => `cluster_formation.classic_config.nodes.${at + 1} = ${it.name}@${it.host}`,
    ),
    ...(own === nodes[0]?.name ? ["cluster_formation.discovery_retry_limit = 1"] : []),
    "disk_free_limit.absolute = 1MB",
    // The other strategies look up the process by its PID, which is different inside the namespace.
    "vm_memory_calculation_strategy = erlang",
    ...tunedOptions(TUNING, settings, "_").map((option) => `raft.${option}`),
  ];
  return `${lines.join("\n")}\n`;
}

const SALT = Buffer.from("salt");
const HASH = createHash("sha256").update(SALT).update("guest").digest();
const EVERYTHING = { configure: ".*", read: ".*", write: ".*" };

const DEFINITIONS = {
  vhosts: [{ name: "/" }],
  users: [
    {
      name: "guest",
      password_hash: Buffer.concat([SALT, HASH]).toString("base64"),
      hashing_algorithm: "rabbit_password_hashing_sha256",
      tags: ["administrator"],
    },
  ],
  permissions: [{ user: "guest", vhost: "/", ...EVERYTHING }],
};

/** A policy that mirrors classic queues to all nodes. */
const MIRRORING = {
  vhost: "/",
  name: "mirrors",
  pattern: "^mirrored-",
  "apply-to": "queues",
  definition: { "ha-mode": "all", "ha-sync-mode": "automatic" },
};
