import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { UsageError } from "../../core/errors.ts";
import { isProgramHere } from "./program-in-path.ts";
import { settingsOf } from "./roles.ts";
import type { Role, ServerNode } from "./server.ts";

type Settings = ServerNode["settings"];

/** The value of the `version` and `upgrade` settings that selects the installed version or default image. */
export const INSTALLED = "installed";

type Versioned = Pick<Role, "defaultSettings" | "defaultVersion" | "origin" | "versionedPackage">;

/** The version that the settings or the role's defaults select, or {@link INSTALLED}. */
export function versionOf(role: Versioned, settings: Settings): string {
  const { version = INSTALLED } = settingsOf(role, settings);
  return version === INSTALLED ? (role.defaultVersion ?? INSTALLED) : version;
}

/**
 * Returns the folder whose `bin` holds this version's programs, or null for the installed version.
 * @throws UsageError with the install command if the version is missing.
 */
export function folderOf(role: Versioned, settings: Settings): string | null {
  const { versionedPackage: name } = role;
  const version = versionOf(role, settings);
  if (name === undefined || version === INSTALLED) return null;
  const folder = condaFolderOf(name, version);
  if (existsSync(folder)) return folder;
  throw new UsageError(`${name} ${version} is not installed: ${folder} does not exist`, {
    hint: `Try to install it from conda-forge: micromamba create -y -p ${folder} -c conda-forge ${name}=${version}`,
  });
}

/** Where a version of a conda-forge package is installed. */
export function condaFolderOf(name: string, version: string): string {
  return join(homedir(), ".cache", "faultline", `${name}-${version}`);
}

/** Returns the settings of a node that has been upgraded to the version in the `upgrade` setting. */
export function upgraded({ upgrade = INSTALLED, ...others }: Settings): Settings {
  return { ...others, version: upgrade };
}

/** @throws UsageError if a version that local processes need is not installed. */
export function assertVersions(server: Role, settings: Settings): void {
  const { image, packages, program, versionedPackage } = server;
  const isAsked = versionOf(server, settings) === INSTALLED && packages === undefined;
  if (isAsked && image !== undefined && program !== undefined && !isProgramHere(program)) {
    const others =
      "Use --set version=VERSION to run a conda-forge build; the run prints the install command. ";
    throw new UsageError(`The program '${program}' is not installed`, {
      hint: `${versionedPackage ? others : ""}Use --on docker to run the public image.`,
    });
  }
  for (const wanted of [settings, upgraded(settings)]) folderOf(server, wanted);
}

/**
 * Adapts the image source to a version, by changing the image tag or pinning the first package. A server with a
 * `versionedPackage` keeps its packages, because the version's folder is added on top of them.
 */
export function inVersion<S extends Versioned & Pick<Role, "image" | "packages">>(
  server: S,
  settings: Settings,
): S {
  const { version = INSTALLED } = settingsOf(server, settings);
  if (version === INSTALLED) return server;
  const { image, packages: [first, ...others] = [], versionedPackage } = server;
  if (image !== undefined)
    return { ...server, image: `${image.replace(/:[^:/]+$/, "")}:${version}` };
  return first === undefined || versionedPackage !== undefined
    ? server
    : { ...server, packages: [`${first}=${version}*`, ...others] };
}
