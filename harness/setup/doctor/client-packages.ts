import { existsSync } from "node:fs";
import { HarnessError } from "../../core/errors.ts";
import { installSpecOf, isMissingPackage, versionProblem } from "../../core/optional-packages.ts";
import { traitsOf } from "../../system/node-traits.ts";
import type { System } from "../../system/system.ts";
import type { Finding } from "./finding.ts";

/** npm would leave a second lock file in a project that uses another package manager. */
const OTHER_LOCK_FILES = ["pnpm-lock.yaml", "yarn.lock", "bun.lock", "bun.lockb"];

/** The npm packages that the clients of the systems need, and that are not installed. */
export async function missingClientPackages(
  systems: readonly System[],
): Promise<readonly string[]> {
  const wanted = systems.flatMap((system) => traitsOf(system).server?.clientPackages ?? []);
  const missing: string[] = [];
  for (const name of new Set(wanted))
    if (versionProblem(name) === null && (await isMissingPackage(name))) missing.push(name);
  return missing;
}

export function examineClientPackages(missing: readonly string[]): readonly Finding[] {
  if (missing.length === 0) return [];
  const message = `not installed: ${missing.join(", ")}`;
  const fix = `Install them in the same project as Faultline: npm install --save-dev ${missing.map(installSpecOf).join(" ")}`;
  return [{ name: "clients", state: "limited", message, fix }];
}

/**
 * Adds the packages to the project in the working directory, if npm installed Faultline there.
 * @returns the packages that are still missing.
 * @throws HarnessError if npm fails.
 */
export async function installClientPackages(
  missing: readonly string[],
): Promise<readonly string[]> {
  const isNpmProject = existsSync("node_modules/faultline") && !OTHER_LOCK_FILES.some(existsSync);
  if (missing.length === 0 || !isNpmProject) return missing;
  const { execa } = await import("execa");
  const args = ["install", "--save-dev", ...missing.map(installSpecOf)];
  const { failed } = await execa("npm", args, { stdio: ["inherit", 2, 2], reject: false });
  if (failed)
    throw new HarnessError(`'npm ${args.join(" ")}' failed`, { hint: "See the output above." });
  return [];
}
