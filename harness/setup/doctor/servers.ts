import { missingProgram, requestedVersionOf, rolesOf } from "../../cluster/server/roles.ts";
import type { Role } from "../../cluster/server/server.ts";
import { UsageError } from "../../core/errors.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import {
  assertVersion,
  defaultVersionOf,
  findInstallation,
  hasVersion,
  installCommand,
  isPackaged,
  isProgramHere,
  lacksConda,
  type Platform,
} from "../../software/software.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import type { Finding } from "./finding.ts";

/** One version of a third-party server that a system needs. */
export interface WantedServer {
  /** The name that `doctor` accepts. */
  readonly name: string;
  readonly role: Role;
  /** Undefined for the program in PATH, which Debian's packages provide. */
  readonly version: string | undefined;
  /** That of the Docker daemon, for a build that only containers use. */
  readonly platform?: Platform;
}

/** The servers of the systems and of their roles, in their default versions. */
export function defaultServers(systems: readonly System[]): readonly WantedServer[] {
  const packaged = systems.flatMap(serversOf).filter(({ role }) => isPackaged(role));
  // Any installed match satisfies a default that is a prefix.
  return packaged.map((it) => ({
    ...it,
    version: findInstallation(it.role, it.version)?.version ?? it.version,
  }));
}

/** @throws UsageError unless `systems` is one system with one server. */
export function serversInVersions(
  systems: readonly System[],
  versions: readonly string[],
): readonly WantedServer[] {
  const hint = "For example: faultline doctor etcd --fix --server-version 3.5.0";
  const all = systems.flatMap(serversOf).filter(({ role }) => role.image ?? isPackaged(role));
  // The `version` setting does not reach a role that has its own settings.
  const servers = all.filter(({ role }) => !role.origin && !role.keepsVersion);
  return versions.flatMap((version) => {
    if (systems.length !== 1 || servers.length === 0)
      throw new UsageError(
        `--server-version ${version} needs the name of one server whose definition names a package or an image`,
        { hint },
      );
    assertVersion("--server-version", version);
    if (servers.some(({ role }) => isPackaged(role)) && !/^v?\d/.test(version))
      throw new UsageError(`--server-version ${version}: expected a version number`, { hint });
    // Of several roles, the version means those that have it as their default, if there are any.
    const meant = servers.filter((it) => it.version === version);
    return meant.length > 0 ? meant : servers.map((it) => ({ ...it, version }));
  });
}

/** Reports which of the servers are installed. */
export function examineServers(servers: readonly WantedServer[]): Finding {
  const missing = servers.filter(isMissing);
  const here = servers.filter((it) => !missing.includes(it));
  if (missing.length === 0)
    return { name: "servers", state: "ok", message: `installed: ${titlesOf(here)}` };
  const others = here.length === 0 ? "" : `; installed: ${titlesOf(here)}`;
  const fixable = missing.filter(
    (it) => it.version || !it.role.packages || isProgramHere("apt-get"),
  );
  const commands = fixable.map(({ name, role, version }) =>
    version === undefined && role.packages
      ? `\`faultline doctor ${shellWord(name)} --fix\``
      : `\`${installCommand(name, version)}\``,
  );
  const first = missing.some(({ role, version }) => version && lacksConda(role))
    ? "Install micromamba or conda, and run"
    : "Run";
  return {
    name: "servers",
    state: "limited",
    message: `not installed: ${titlesOf(missing)}${others}`,
    fix:
      fixable.length === 0
        ? "Without apt-get, Debian's packages run only in containers. Pass --on docker, or install another version with --server-version."
        : `${first} ${commands[0]}${new Set(commands).size > 1 ? ", and likewise for the others" : ""}.`,
  };
}

/** The Debian packages of the servers that run from PATH, and are not installed. */
export function missingPackages(servers: readonly WantedServer[]): readonly string[] {
  const missing = servers.filter((it) => it.version === undefined && isMissing(it));
  return [...new Set(missing.flatMap(({ role }) => role.packages ?? []))];
}

function serversOf(system: System): readonly WantedServer[] {
  const { server } = traitsOf(system);
  if (server === null) return [];
  return rolesOf(server).map((role) => ({
    name: role.origin?.system ?? system.name,
    role,
    version: requestedVersionOf(role, {}) ?? defaultVersionOf(role),
  }));
}

function isMissing({ platform, role, version }: WantedServer): boolean {
  const installation = findInstallation(role, version, platform);
  if (platform) return installation === null;
  if (installation === null && version !== undefined) return !hasVersion(role, version);
  return missingProgram(role, installation) !== null;
}

function titlesOf(servers: readonly WantedServer[]): string {
  const titles = servers.map(({ name, platform, role, version }) =>
    version === undefined
      ? name
      : `${name} ${findInstallation(role, version, platform)?.version ?? version}${platform ? ` for ${platform}` : ""}`,
  );
  return [...new Set(titles)].join(", ") || "none";
}
