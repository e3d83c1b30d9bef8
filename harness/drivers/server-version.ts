import { spawnSync } from "node:child_process";
import { INSTALLED, versionOf } from "../cluster/server/versions.ts";
import type { Plan } from "../core/plans/plan.ts";
import { isAtLeast } from "../core/values/version-order.ts";
import type { Configuration, Settings, System } from "../system/system.ts";

const TIMEOUT_MS = 10_000;
const VERSION = /\d+(?:\.\d+)+/;

/** A suite plans hundreds of jobs, and some servers need a second to print their version. */
const printed = new Map<string, string | undefined>();

/**
 * The version of the server that a run starts: the `version` setting, the tag of the image, or the first version number
 * that `versionCommand` prints. Undefined if it is unknown, as for Debian packages in containers, which need not match
 * the packages on this machine.
 */
export function serverVersionOf(
  { nodes, versionCommand }: Pick<System, "nodes" | "versionCommand">,
  settings: Settings,
  driver: Plan["driver"],
): string | undefined {
  if (nodes.kind !== "server" || nodes.existing) return undefined;
  const version = versionOf(nodes, settings);
  if (version !== INSTALLED) return VERSION.exec(version)?.[0];
  if (driver === "docker" || driver === "kubernetes")
    return VERSION.exec(nodes.image?.split(":")[1] ?? "")?.[0];
  return versionCommand && versionPrintedBy(versionCommand);
}

/** The configurations that apply to the server's version. If it is unknown, those that apply to every version. */
export function configurationsOn(system: System, driver: Plan["driver"]): readonly Configuration[] {
  return (system.configurations ?? []).filter(({ settings, versions }) => {
    if (versions === undefined) return true;
    const { before, from = "0" } = versions;
    const version = serverVersionOf(system, settings, driver);
    return isAtLeast(version, from) && (before === undefined || !isAtLeast(version, before));
  });
}

function versionPrintedBy(command: readonly string[]): string | undefined {
  const key = JSON.stringify(command);
  if (!printed.has(key)) {
    const [program = "", ...args] = command;
    const { status, stdout } = spawnSync(program, args, { encoding: "utf8", timeout: TIMEOUT_MS });
    // The driver reports a missing program, with the command that installs it.
    printed.set(key, status === 0 ? VERSION.exec(stdout)?.[0] : undefined);
  }
  return printed.get(key);
}
