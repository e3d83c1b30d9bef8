// Which roles run under a stepper, and what a plan records about them.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { cpus, release } from "node:os";
import { join, relative, resolve } from "node:path";
import { hasClientProgram } from "../../cluster/server/client-program.ts";
import { addressOf } from "../../cluster/server/endpoint.ts";
import {
  installationOf,
  launchOf,
  onceNodeOf,
  roleOf,
  rolesOf,
} from "../../cluster/server/roles.ts";
import type { Role, Server } from "../../cluster/server/server.ts";
import type { NodeId } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { DEFAULT_POLICY } from "../../core/plans/stepper-policy.ts";
import { isPackaged } from "../../software/software.ts";
import type { Settings } from "../../system/system.ts";
import { tableOfBinary } from "../code/code.ts";
import { isOtherProgram } from "../nodejs/node-command.ts";
import { findProgram, type HostCommand, namedFiles, placedText } from "./placement.ts";

/**
 * The version of our model of Linux. Raise it with any change that gives a stored plan of binaries another run.
 * model.stepper.test.ts pins a hash to it.
 */
export const MODEL_VERSION = 4;

/** A folder with more files than this is no build's output. */
const MAX_DIGESTED_FILES = 5_000;
const MAX_SCRIPT_BYTES = 50_000;
const JVM = /\bjava\b|\$\{?JAVA|\.jar\b|-Xm[sx]\d/;

export interface SteppedSystem {
  readonly name: string;
  readonly server: Server;
  readonly settings: Settings;
  /** Whether the simulator has another engine for a role. */
  readonly hasEngines: (role: Role) => boolean;
}

/** The folder in which a role's command starts. Null if that is its data folder. */
export function projectOf(server: Server, role: Role): string | null {
  const isShipped = role.origin !== undefined || server.folder === undefined;
  return isShipped && isPackaged(role) ? null : resolve(server.folder ?? "");
}

/** The names of the roles that have no other engine, and are not Node.js programs. A system without roles uses its own. */
export function steppedRoles(system: SteppedSystem): readonly string[] {
  return [...commandsOf(system).keys()];
}

/** Undefined if the run needs no stepper. */
export function plannedStepper(system: SteppedSystem): Plan["stepper"] {
  const commands = commandsOf(system);
  if (commands.size === 0 && !rolesOf(system.server).some(hasClientProgram)) return undefined;
  return { roles: [...commands.keys()], ...stepperFacts([...commands.values()]) };
}

/** As far as the command and its start scripts show. */
export function runsJvm(command: Command): boolean {
  return (
    command.installation?.runtime !== undefined ||
    "JAVA_HOME" in command.env ||
    mentions(command, JVM)
  );
}

function mentions(command: Command, pattern: RegExp): boolean {
  const scripts = namedFiles(command)
    .map(({ path }) => ({ path, status: statSync(path) }))
    .filter(({ status }) => status.isFile() && status.size < MAX_SCRIPT_BYTES)
    .map(({ path }) => readFileSync(path, "latin1"))
    .filter((text) => text.startsWith("#!"));
  return [...command.command, command.program ?? "", ...scripts].some((it) => pattern.test(it));
}

export function namesCodeSites(system: SteppedSystem): boolean {
  const paths = [...commandsOf(system).values()].flatMap(pathsOf);
  return paths.some((path) => statSync(path).isFile() && !("why" in tableOfBinary(path)));
}

type Command = HostCommand & { readonly program?: string | undefined };

function pathsOf(command: Command): readonly string[] {
  const main = command.program === undefined ? null : findProgram(command, command.program);
  return [...namedFiles(command).map(({ path }) => path), ...(main === null ? [] : [main])];
}

/** What a new run of these commands depends on. */
export function stepperFacts(
  commands: readonly Command[],
): Omit<NonNullable<Plan["stepper"]>, "roles"> {
  const programs = commands.flatMap((it) =>
    pathsOf(it).map((path) => [nameOf(path, it), digestOf(path)]),
  );
  return {
    programs: Object.fromEntries(programs),
    kernel: release(),
    processor: cpus()[0]?.model ?? "unknown",
    model: MODEL_VERSION,
    policy: DEFAULT_POLICY,
  };
}

/** Roles that run once keep their way of running unless another role is stepped. */
export function commandsOf(system: SteppedSystem) {
  const { name, server } = system;
  const stepped = (roles: Readonly<Record<string, Role>>) =>
    Object.keys(roles).flatMap((role) => {
      const command = steppedCommand(system, server.roles ? onceNodeOf(role) : "n1");
      return command ? [[role, command] as const] : [];
    });
  const lasting = stepped(server.roles ?? { [name]: server });
  return new Map(lasting.length === 0 ? [] : [...lasting, ...stepped(server.onceRoles ?? {})]);
}

function steppedCommand({ hasEngines, server, settings }: SteppedSystem, name: NodeId) {
  const role = roleOf(server, name);
  if (role.mock || role.command === undefined || hasEngines(role)) return null;
  const project = projectOf(server, role);
  const { command, env } = launchOf(server, {
    ...addressOf(name, name, role.ports),
    nodes: sampleNodes(server),
    settings,
    bugs: [],
    dataFolder: "/faultline/data",
  });
  if (!command || (project !== null && !isOtherProgram(command, { cwd: project, env })))
    return null;
  const { program } = role;
  return { command, env, project, program, installation: installationOf(role, settings) };
}

/** A command can name any node, but its program does not depend on their number. */
function sampleNodes(server: Server) {
  const roles = server.roles ? Object.entries(server.roles) : [["n", server] as const];
  return roles.flatMap(([role, { ports }]) =>
    Array.from({ length: 9 }, (_, at) => {
      const name = `${onceNodeOf(role).slice(0, -1)}${at + 1}`;
      return addressOf(name, name, ports);
    }),
  );
}

function nameOf(path: string, command: HostCommand): string {
  const { project } = command;
  if (project !== null && `${path}/`.startsWith(`${project}/`))
    return relative(project, path) || ".";
  return placedText(path, command);
}

/** By path, size and time of change. A hunt plans many runs. */
const digests = new Map<string, string>();

function digestOf(path: string): string {
  const files = filesIn(path);
  const stamps = files.map((file) => [file, statSync(file).size, statSync(file).mtimeMs]);
  const key = JSON.stringify(stamps);
  let digest = digests.get(key);
  if (digest === undefined) {
    const hash = createHash("sha256");
    for (const file of files) hash.update(relative(path, file)).update(readFileSync(file));
    digest = hash.digest("hex").slice(0, 16);
    digests.set(key, digest);
  }
  return digest;
}

/** The folders of packages, results and version control change without a rebuild. */
function filesIn(path: string, found: string[] = []): string[] {
  const status = statSync(path, { throwIfNoEntry: false });
  if (status?.isFile()) found.push(path);
  for (const name of status?.isDirectory() ? readdirSync(path).sort() : [])
    if (
      found.length < MAX_DIGESTED_FILES &&
      !/^(\.|(node_modules|results|__pycache__)$)/.test(name)
    )
      filesIn(join(path, name), found);
  return found;
}
