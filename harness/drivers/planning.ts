// The entry for planning: whether a driver can start a system, with how many nodes, and in which version.

import { hasClientProgram } from "../cluster/server/client-program.ts";
import { rolesOf } from "../cluster/server/roles.ts";
import type { Server } from "../cluster/server/server.ts";
import { UsageError } from "../core/errors.ts";
import type { Plan } from "../core/plans/plan.ts";
import { SIMULATED_SERVERS, serverNameOf } from "../simulator/engines.ts";
import { isPackaged } from "../software/software.ts";
import { isBuiltIn } from "../system/registry.ts";
import type { System } from "../system/system.ts";

export { countPods } from "./kubernetes/workloads/find-pods.ts";
export {
  assertVersionApplies,
  configurationsOn,
  expectedVersions,
  planVersionsOf,
  serverVersionOf,
  withVersions,
} from "./server-version.ts";

/** @throws UsageError if the system does not define how to start it on this driver. */
export function assertStartable({ config, name, nodes }: System, on: Plan["driver"]): void {
  if (nodes.kind === "program") return;
  if (nodes.kind === "absent")
    throw new UsageError(`Cannot start ${name}: it is known only from a recorded run`);
  if (nodes.kind === "binary") {
    if (on === "local") return;
    throw new UsageError(`--on ${on} runs built-in systems only`, {
      hint: `Run a --bin program with --on local${on === "sim" ? ": the simulator cannot control external programs" : ""}.`,
    });
  }
  if (nodes.existing && on !== "sim") return;
  const isInContainers = nodes.image !== undefined || isPackaged(nodes);
  if (on === "sim") {
    if (rolesOf(nodes).some(hasClientProgram))
      throw new UsageError(`The simulator cannot run the client program of ${name}`, {
        hint: "Pass --on docker or --on local.",
      });
    // Of the built-in systems, only the Node.js services have a folder.
    if (isBuiltIn(nodes) && nodes.folder !== undefined) return;
    if (!nodes.existing) assertSimulatedServers(name, nodes);
    // The simulator checks each command when it knows the settings.
    const hasCommand = nodes.command !== undefined && !isBuiltIn(nodes);
    if (
      !nodes.existing &&
      (nodes.roles !== undefined || hasCommand || SIMULATED_SERVERS.includes(name))
    )
      return;
    const isLocal = nodes.command !== undefined || nodes.existing !== undefined;
    const drivers = [...(isLocal ? ["local"] : []), ...(isInContainers ? ["docker"] : [])];
    throw new UsageError(
      "--on sim runs only built-in systems and Node.js programs that have a command",
      {
        hint: `${name} runs with --on ${drivers.join(" or ")}.`,
      },
    );
  }
  // In a container, a role without an image runs its command from the project's folder.
  if (on !== "local" || rolesOf(nodes).every(({ command }) => command !== undefined)) return;
  const role = Object.entries(nodes.roles ?? {}).find(([, { command }]) => !command)?.[0];
  if (role === undefined && config === undefined)
    throw new UsageError(`${name} runs only in containers`, { hint: "Run it with --on docker." });
  const subject = role === undefined ? `${config}: systems.${name}` : `The role ${role} of ${name}`;
  throw new UsageError(`${subject} has no command, which --on local needs`, {
    hint: "Add it (see docs/configuration.md), or run with --on docker.",
  });
}

function assertSimulatedServers(system: string, server: Server): void {
  for (const role of rolesOf(server)) {
    const name = serverNameOf(server, role, system);
    if (name === null || SIMULATED_SERVERS.includes(name)) continue;
    throw new UsageError(`The simulator cannot run the server ${name}`, {
      hint: `It runs Node.js programs and these servers: ${SIMULATED_SERVERS.join(", ")}. Run ${system} with --on ${role.command ? "local" : "docker"}.`,
    });
  }
}
