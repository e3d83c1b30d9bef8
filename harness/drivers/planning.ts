// The entry for planning: whether a driver can start a system, with how many nodes, and in which version.

import { rolesOf } from "../cluster/server/roles.ts";
import type { Server } from "../cluster/server/server.ts";
import { UsageError } from "../core/errors.ts";
import type { Plan } from "../core/plans/plan.ts";
import { hasEngines } from "../simulator/engines.ts";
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
    if (on === "local" || on === "sim") return;
    throw new UsageError(`--on ${on} runs built-in systems only`, {
      hint: "Run a --bin program with --on local or --on sim.",
    });
  }
  if (nodes.existing && on !== "sim") return;
  if (on === "sim") {
    assertSimulatable(name, nodes);
    return;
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

function assertSimulatable(system: string, server: Server): void {
  if (server.existing)
    throw new UsageError(`The simulator cannot run ${system}, whose nodes are already running`, {
      hint: "Give each role a command, so that Faultline can start it, or run the system without --on sim.",
    });
  for (const [name, role] of Object.entries(server.roles ?? { [system]: server })) {
    if (role.command || role.mock || hasEngines(server, role, system)) continue;
    const subject = server.roles ? `The role ${name} of ${system}` : system;
    throw new UsageError(`${subject} is only an image, which the simulator cannot run`, {
      hint: "Run it with --on docker. For the simulator, install its program on this machine, and give it a `command`.",
    });
  }
}
