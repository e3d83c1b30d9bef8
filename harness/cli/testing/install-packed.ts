import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execa } from "execa";
import { expect } from "vitest";
import { packageRoot } from "../../node/compiled-entry.ts";

const ROOT = packageRoot();

/**
 * Makes the empty folder a project, and installs the packed archives of the last build into it.
 * @param npmFlags by default, skip the install scripts, which take half of the time to compile optional addons.
 * @param dependencies the packages that the project already has. They may need the registry.
 */
export async function installPacked(
  project: string,
  npmFlags: readonly string[] = ["--ignore-scripts"],
  dependencies: Readonly<Record<string, string>> = {},
): Promise<void> {
  // CI packs once, for all tests.
  const packed = process.env.FAULTLINE_PACKED ?? (await pack(project));
  seedLock(project, dependencies);
  const archives = readdirSync(packed).filter((file) => file.endsWith(".tgz"));
  expect(archives).toHaveLength(2);
  await npmInstall(project, ...npmFlags, ...archives.map((file) => join(packed, file)));
}

export async function npmInstall(project: string, ...args: readonly string[]): Promise<void> {
  await execa("npm", ["install", "--prefer-offline", "--no-audit", ...args], {
    cwd: project,
    env: { NODE_EXTRA_CA_CERTS: process.env.CERTIFICATES_FOR_NPM },
  });
}

/** Packs both packages from the last build. Returns the folder. */
async function pack(folder: string): Promise<string> {
  const which = ["--workspace", "porcupine-ts", "--include-workspace-root"];
  const flags = ["--ignore-scripts", "--pack-destination", folder];
  await execa("npm", ["pack", ...which, ...flags], { cwd: ROOT });
  return folder;
}

/**
 * Creates an empty project with a lock file for Faultline's dependencies, so that npm installs them from the cache that
 * `npm ci` filled and needs no registry.
 */
function seedLock(folder: string, dependencies: Readonly<Record<string, string>>): void {
  const lock = JSON.parse(readFileSync(join(ROOT, "package-lock.json"), "utf8"));
  const project = { name: "project", version: "1.0.0", private: true, type: "module" };
  const needed = Object.entries<Readonly<Record<string, unknown>>>(lock.packages).filter(
    ([place, it]) => place.startsWith("node_modules/") && !it.dev && !it.devOptional && !it.link,
  );
  const packages = { "": project, ...Object.fromEntries(needed) };
  writeFileSync(join(folder, "package.json"), JSON.stringify({ ...project, dependencies }));
  writeFileSync(join(folder, "package-lock.json"), JSON.stringify({ ...lock, packages }));
}
