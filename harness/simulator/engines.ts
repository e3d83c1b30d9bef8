// The entry for simulated third-party servers. An engine is one way to run a server, such as PGlite for PostgreSQL.

import { hasClientProgram } from "../cluster/server/client-program.ts";
import {
  installationOf,
  requestedVersionOf,
  rolesOf,
  settingsOf,
} from "../cluster/server/roles.ts";
import type { Role, Server } from "../cluster/server/server.ts";
import { UsageError } from "../core/errors.ts";
import type { Plan } from "../core/plans/plan.ts";
import { matchesVersion } from "../core/values/version-order.ts";
import type { NotTested } from "../core/verdicts/not-tested.ts";
import { defaultVersionOf, isPackaged, versionNotInstalled } from "../software/software.ts";
import type { Settings, System } from "../system/system.ts";
import type { RoleEngine } from "./cluster/service-processes.ts";
import { installedAgent } from "./code/code.ts";
import { SERVER_ENGINES } from "./servers/registry.ts";
import { type ContainerNeed, containerNeed } from "./stepper/container-need.ts";
import { type HostCommand, maelstromCommand, namedFiles } from "./stepper/placement.ts";
import {
  commandsOf,
  namesCodeSites,
  plannedStepper,
  runsJvm,
  type SteppedSystem,
  steppedRoles,
  stepperFacts,
} from "./stepper/stepped-roles.ts";

export { whyNoLockstep } from "./servers/lockstep/native-libraries.ts";
export { sharedWorkVariable } from "./servers/shared-work.ts";
export { type ContainerNeed, containerNeed, stepperFix } from "./stepper/container-need.ts";
export { assertStepperWorks } from "./stepper/probe.ts";
export { assertStepperPlatform } from "./stepper/processors.ts";

export const SIMULATED_SERVERS: readonly string[] = Object.keys(SERVER_ENGINES);

/** The value of the `engine` setting that selects the first installed engine. */
const AUTOMATIC = "auto";

/**
 * The part of a simulated run's plan that records the engine of each server, and the stepped roles.
 * @param recorded the engines of the plan that the run replays.
 * @throws UsageError if a server has no installed engine.
 */
export function plannedEngines(
  { name, nodes }: System,
  settings: Settings,
  recorded: NonNullable<Plan["engines"]> | null = null,
): Pick<Plan, "engines" | "stepper"> {
  if (nodes.kind === "binary")
    return { stepper: { roles: [name], ...stepperFacts([maelstromCommand(nodes)]) } };
  if (nodes.kind !== "server") return {};
  const stepper = plannedStepper(steppedSystem(name, nodes, settings));
  const chosen = [...enginesOf(nodes, { system: name, settings }, recorded)];
  const entries = chosen.map(([role, { engine, options }]) => [
    keyOf(nodes, role, name),
    { name: engine.name, version: options.installation.version },
  ]);
  return {
    ...(entries.length > 0 && { engines: Object.fromEntries(entries) }),
    ...(stepper && { stepper }),
  };
}

/** Whether the simulator would run any of the system's nodes under a stepper. */
export function hasSteppedRoles({ name, nodes }: System, settings: Settings = {}): boolean {
  return nodes.kind === "server" && steppedRoles(steppedSystem(name, nodes, settings)).length > 0;
}

/** Why a simulation of this system must run in a container. Null if it runs directly. */
export function containerNeedOf(system: System, settings: Settings): ContainerNeed | null {
  const { nodes } = system;
  const hasClient = nodes.kind === "server" && rolesOf(nodes).some(hasClientProgram);
  return hasClient || steppedCommands(system, settings).length > 0 ? containerNeed() : null;
}

/** For each stepped command, the user's files that it names by their paths. */
export function steppedFiles(system: System, settings: Settings): readonly (readonly string[])[] {
  return steppedCommands(system, settings).map((it) =>
    namedFiles(it)
      .filter(({ part }) => part !== "" && it.project !== null)
      .map(({ path }) => path)
      .filter((path) => !it.installation || !path.startsWith(it.installation.folder)),
  );
}

function steppedCommands({ name, nodes }: System, settings: Settings): readonly HostCommand[] {
  if (nodes.kind === "binary") return [maelstromCommand(nodes)];
  if (nodes.kind !== "server") return [];
  try {
    return [...commandsOf(steppedSystem(name, nodes, settings)).values()];
  } catch {
    // The settings have not been checked yet. Planning reports a wrong one, or else this error.
    return [];
  }
}

/** Whether a program that the commands name has code sites. Reading them takes a few seconds for each new build. */
export function hasCodeSites(system: System, settings: Settings): boolean {
  const { name, nodes } = system;
  if (plannedAgent(system, settings)) return true;
  return nodes.kind === "server" && namesCodeSites(steppedSystem(name, nodes, settings));
}

/** The version of the JVM agent that a new plan gets. Undefined if it is not installed, or not needed. */
export function plannedAgent(system: System, settings: Settings): string | undefined {
  return hasJvm(system, settings) ? installedAgent() : undefined;
}

export function hasJvm(system: System, settings: Settings = {}): boolean {
  return steppedCommands(system, settings).some(runsJvm);
}

function steppedSystem(name: string, server: Server, settings: Settings): SteppedSystem {
  return { name, server, settings, hasEngines: (role) => hasEngines(server, role, name) };
}

/**
 * The engine of each role that is a third-party server. The recorded version is used if it is installed.
 * @param recorded the engines of a plan, or null to choose them.
 * @throws UsageError if an engine is not installed.
 */
export function enginesOf(
  server: Server,
  { settings: given, system }: Pick<Plan, "settings" | "system">,
  recorded: NonNullable<Plan["engines"]> | null,
): ReadonlyMap<Role, RoleEngine> {
  const entries = rolesOf(server).flatMap((role): [Role, RoleEngine][] => {
    const name = serverNameOf(server, role, system);
    const all = SERVER_ENGINES[name ?? ""];
    if (all === undefined) return [];
    const key = keyOf(server, role, system);
    const settings = settingsOf(role, given);
    const planned = recorded?.[key];
    const pinned = settings.engine === AUTOMATIC ? undefined : settings.engine;
    const wanted = planned?.name ?? (recorded ? all.at(-1)?.name : pinned);
    const allowed = all.filter((engine) => wanted === undefined || engine.name === wanted);
    const folder = installationOf(role, given)?.folder ?? null;
    // A plan of an earlier release can have run another version than it requested.
    const requested = recorded
      ? undefined
      : (requestedVersionOf(role, given) ?? defaultVersionOf(role));
    const folders = recorded && folder ? [folder, null] : [folder];
    for (const engine of allowed) {
      const found = folders
        .flatMap((it) => engine.installations(it))
        .filter(({ version }) => !requested || matchesVersion(version, requested));
      const installation = found.find(({ version }) => version === planned?.version) ?? found[0];
      if (installation) return [[role, { engine, options: { installation, settings } }]];
    }
    if (requested && folder === null) throw versionNotInstalled(name ?? key, role, requested);
    if (requested)
      throw new UsageError(
        `The simulator cannot run ${name} ${requested}${pinned ? ` with engine=${pinned}` : ""}`,
        {
          hint: `Run that version with --on local. For the simulator: ${all[0]?.installHint}`,
        },
      );
    const names = wanted ?? all.map((engine) => engine.name).join(" or ");
    const problem = recorded
      ? `This plan ran ${key} on ${names}${planned ? ` ${planned.version}` : ""}, which is not installed`
      : `The simulator needs ${names} for ${key}, but it is not installed`;
    const hints = allowed.map(({ installHint }) => installHint);
    throw new UsageError(problem, { hint: hints.join("\n") || "Upgrade Faultline." });
  });
  return new Map(entries);
}

/** What the engines of a plan cannot show. */
export function engineLimits({ engines = {} }: Plan): readonly NotTested[] {
  const names = Object.values(engines).map(({ name }) => name);
  const used = Object.values(SERVER_ENGINES)
    .flat()
    .filter(({ name }) => names.includes(name));
  return [...new Set(used.flatMap(({ limits }) => limits))];
}

/** Whether the role is a server that the simulator runs. */
export function hasEngines(server: Server, role: Role, system: string): boolean {
  return (serverNameOf(server, role, system) ?? "") in SERVER_ENGINES;
}

/** The name of the packaged server that a role runs. Null if it runs the user's own program. */
export function serverNameOf(server: Server, role: Role, system: string): string | null {
  if (role.origin)
    return isPackaged(role) || role.command === undefined ? role.origin.system : null;
  return isPackaged(role) && role === server ? system : null;
}

function keyOf({ roles = {} }: Server, role: Role, system: string): string {
  return Object.keys(roles).find((name) => roles[name] === role) ?? system;
}
