import { copyFileSync, existsSync, rmSync } from "node:fs";
import { basename, resolve } from "node:path";
import type { UnmetNeeds } from "../../cluster/fault-table.ts";
import { logFilesOf } from "../../cluster/server/definition.ts";
import { addressOf } from "../../cluster/server/endpoint.ts";
import {
  installationOf,
  missingProgram,
  portsOf,
  roleOf,
  rolesOf,
  startInOrder,
  upgraded,
} from "../../cluster/server/roles.ts";
import { initTimeoutMsOf, type Role, type Server } from "../../cluster/server/server.ts";
import { messageOf, UsageError } from "../../core/errors.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { compiledEntry } from "../../node/compiled-entry.ts";
import { installCommand, isPackaged, versionNotInstalled } from "../../software/software.ts";
import { isOnlyHere } from "../../system/registry.ts";
import type { System } from "../../system/system.ts";
import { addressAt } from "../network/namespaces.ts";
import type { TrafficNeed } from "../network/traffic-faults.ts";
import { assertLocalVersion } from "../server-version.ts";
import type { LocalClusterOptions } from "./options.ts";
import { probeNetworks } from "./probe-networks.ts";
import { SERVER_VARIABLE, type ServerNodeSpec } from "./server/server-node-spec.ts";

/** A server whose nodes run as local processes. */
export interface LocalServer {
  readonly system: System;
  readonly server: Server;
  /** What this machine lacks for network faults. */
  readonly network: UnmetNeeds<TrafficNeed>;
  /** Whether each node has its own network namespace. Otherwise, the nodes share this machine's network. */
  readonly hasOwnNetworks: boolean;
  /**
   * Whether this process serves the definition to the node processes. They may be unable to load it, and loading a
   * configuration would slow down each restart of a role.
   */
  readonly isServed: boolean;
}

/** @throws UsageError if the program of a role is not installed. */
export async function localServer(
  system: System,
  server: Server,
  settings: Plan["settings"],
): Promise<LocalServer> {
  for (const role of rolesOf(server)) {
    assertInstalled(system, role, settings);
    if (settings.upgrade !== undefined) assertInstalled(system, role, upgraded(settings));
  }
  const network = server.sharesNetwork ? { filter: WHY_SHARED } : await probeNetworks();
  return {
    system,
    server,
    network,
    hasOwnNetworks: network.filter === null,
    isServed: isOnlyHere(system) || server.isTracked === true || server.roles !== undefined,
  };
}

function assertInstalled(system: System, role: Role, settings: Plan["settings"]): void {
  assertLocalVersion(system.name, role, settings);
  const installation = installationOf(role, settings);
  const missing = missingProgram(role, installation);
  if (missing === null) return;
  const name = role.origin?.system ?? system.name;
  if (isPackaged(role) && !installation && !role.packages)
    throw versionNotInstalled(name, role, undefined);
  const command = installation
    ? installCommand(name, installation.version)
    : `faultline doctor --fix ${shellWord(name)}`;
  throw new UsageError(`${name} is not installed: program '${missing}' not found`, {
    hint: `Install it${isPackaged(role) ? ` with \`${command}\`` : ""}, or run with --on docker.`,
  });
}

const WHY_SHARED =
  "needs containers: this server's nodes share this machine's network; use --on docker, or set sharesNetwork: false and run as root";

/** The options that say how nodes start. */
export type NodeStart = Pick<
  LocalClusterOptions,
  | "command"
  | "isServer"
  | "isForeign"
  | "portCount"
  | "nodeEnv"
  | "initTimeoutMs"
  | "ownNetworks"
  | "startAll"
>;

/**
 * Returns the options with which the local driver starts a server's nodes. Each runs `server-node.ts`.
 * @param socket The socket that serves the definition, if node processes cannot load it themselves.
 */
export function serverNodes(
  { hasOwnNetworks, server, system }: LocalServer,
  plan: Plan,
  socket: string | null,
): NodeStart {
  const { nodes, partitionPorts, settings } = plan;
  const portNamesOf = (node: NodeId): readonly string[] => Object.keys(portsOf(server, node));
  const specOf = (reserved: readonly number[]): ServerNodeSpec => {
    const free = reserved.values();
    const freePortsOf = (node: NodeId): Role["ports"] =>
      Object.fromEntries(portNamesOf(node).map((name) => [name, free.next().value as number]));
    return {
      config: system.config === undefined ? null : resolve(system.config),
      socket,
      workingDirectory: process.cwd(),
      system: system.name,
      settings: { ...settings },
      nodes: nodes.map((name, at) =>
        hasOwnNetworks
          ? { name, host: addressAt(at), ports: portsOf(server, name) }
          : { name, host: "127.0.0.1", ports: freePortsOf(name) },
      ),
    };
  };
  const ownNetworks = {
    blockedPorts: partitionPorts,
    peerPort: addressOf("", "", server.ports).peerPort || UNUSED_PORT,
  };
  return {
    command: { file: process.execPath, args: [compiledEntry(ENTRY)] },
    nodeEnv: (ports) => ({ [SERVER_VARIABLE]: JSON.stringify(specOf(ports)) }),
    initTimeoutMs: initTimeoutMsOf(server),
    isServer: true,
    startAll: (start) => startInOrder(server, nodes, start),
    ...(hasOwnNetworks ? { ownNetworks } : { portCount: nodes.flatMap(portNamesOf).length }),
  };
}

/** Probes of a link need a port, but no listener. */
const UNUSED_PORT = 9;
const ENTRY = "harness/cli/server-node-main.js";

/**
 * Copies the nodes' log files into their folders, and then removes the data of packaged servers. Databases leave
 * hundreds of megabytes that add nothing to their logs. The docker driver keeps no data either.
 */
export function tidyUpNodes(
  server: Server,
  nodes: Plan["nodes"],
  nodesPath: string,
  printStatus: (message: string) => void,
): void {
  for (const node of nodes) {
    const role = roleOf(server, node);
    const data = resolve(nodesPath, node, "data");
    if (!existsSync(data)) continue;
    for (const file of logFilesOf(role, data))
      try {
        copyFileSync(file, resolve(nodesPath, node, basename(file)));
      } catch (thrown) {
        printStatus(`Could not collect a log file of ${node}: ${messageOf(thrown)}`);
      }
    const isBundled = role.origin !== undefined || server.folder === undefined;
    if (isBundled && isPackaged(role)) rmSync(data, { recursive: true, force: true });
  }
}
