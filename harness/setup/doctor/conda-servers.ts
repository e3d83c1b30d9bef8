import { existsSync } from "node:fs";
import { isProgramHere } from "../../cluster/server/program-in-path.ts";
import { condaFolderOf } from "../../cluster/server/versions.ts";
import { HarnessError } from "../../core/errors.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import type { Finding } from "./finding.ts";

/** A third-party server whose version comes from conda-forge. */
export interface CondaServer {
  readonly name: string;
  /** The package and its version, such as `seaweedfs=4.18`. */
  readonly spec: string;
  readonly folder: string;
}

const INSTALLERS = ["micromamba", "mamba", "conda"];

/**
 * Returns the conda-forge servers among the systems.
 * @param versions Default: each server's default version.
 */
export function condaServers(
  systems: readonly System[],
  versions: readonly string[] = [],
): readonly CondaServer[] {
  return systems.flatMap((system) => {
    const { name } = system;
    const { server } = traitsOf(system);
    if (server === null) return [];
    const { defaultVersion = [], versionedPackage } = server;
    if (versionedPackage === undefined) return [];
    return (versions.length > 0 ? versions : [defaultVersion].flat()).map((version) => ({
      name,
      spec: `${versionedPackage}=${version}`,
      folder: condaFolderOf(versionedPackage, version),
    }));
  });
}

/** Reports which of the servers are installed. Reports nothing if there are no servers. */
export function examineCondaServers(servers: readonly CondaServer[]): readonly Finding[] {
  if (servers.length === 0) return [];
  const name = "conda servers";
  const missing = servers.filter(isMissing);
  const namesOf = (some: readonly CondaServer[]): string =>
    some.map((it) => `${it.name} ${versionOf(it)}`).join(", ");
  if (missing.length === 0)
    return [{ name, state: "ok", message: `installed: ${namesOf(servers)}` }];
  const first = INSTALLERS.some(isProgramHere) ? "Run" : "Install micromamba or conda, and run";
  const names = [...new Set(missing.map((it) => it.name))];
  const versions =
    names.length > 1 ? [] : missing.map((it) => ` --server-version ${versionOf(it)}`);
  const fix = `${first} \`faultline doctor ${names.join(" ")} --fix${versions.join("")}\`.`;
  return [{ name, state: "limited", message: `not installed: ${namesOf(missing)}`, fix }];
}

/**
 * Installs the missing servers. Does nothing without an installer, which the findings then report.
 * @throws HarnessError if an installation fails.
 */
export async function installCondaServers(servers: readonly CondaServer[]): Promise<void> {
  const installer = INSTALLERS.find(isProgramHere);
  if (installer === undefined) return;
  const { execa } = await import("execa");
  for (const { folder, spec } of servers.filter(isMissing)) {
    const args = ["create", "-y", "-p", folder, "--override-channels", "-c", "conda-forge", spec];
    const { failed } = await execa(installer, args, { stdio: ["inherit", 2, 2], reject: false });
    if (failed)
      throw new HarnessError(`'${[installer, ...args].join(" ")}' failed`, {
        hint: "See the output above.",
      });
  }
}

function versionOf({ spec }: CondaServer): string {
  return spec.slice(spec.indexOf("=") + 1);
}

function isMissing({ folder }: CondaServer): boolean {
  return !existsSync(folder);
}
