import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf, UsageError } from "../../core/errors.ts";
import { isMapping, type Mapping } from "./compose-files.ts";
import { composeProjectIn, type Shell } from "./compose-project.ts";

/** The testable system that was detected in a folder. */
export type DetectedProject =
  | {
      readonly kind: "project";
      readonly file: string;
      readonly project: string;
      /** The services with the same image or build, or else all services with a port. */
      readonly services: readonly string[];
      readonly others: readonly string[];
      readonly port: number;
    }
  | { readonly kind: "program"; readonly from: string; readonly command: readonly string[] }
  /** A program that uses the Maelstrom protocol and needs no configuration. */
  | { readonly kind: "maelstrom"; readonly file: string }
  | { readonly kind: "nothing" };

const INTERPRETERS: Readonly<Record<string, string>> = {
  js: "node",
  mjs: "node",
  py: "python3",
  rb: "ruby",
};
const PROGRAM = /^(?:server|main|app|index|node)\.(js|mjs|py|rb)$/;
const DEFAULT_PORT = 8_080;

/** Looks for a Compose project, then a start script in package.json, then a program with a common name. */
export function detectProject(folder: string, shell: Shell): DetectedProject {
  return projectIn(folder, shell) ?? startOf(folder) ?? programIn(folder) ?? { kind: "nothing" };
}

function projectIn(folder: string, shell: Shell): DetectedProject | null {
  const project = composeProjectIn(folder, shell);
  if (project === null) return null;
  const all = Object.entries(project.services).filter(([, service]) => replicasOf(service) !== 0);
  if (all.length === 0) {
    shell.warn(`${project.file} has no service that starts by default, so it is skipped.`);
    return null;
  }
  const kindOf = ({ build, image }: Mapping): string => JSON.stringify([build, image]);
  const sizeOf = (group: typeof all) => group.reduce((sum, [, it]) => sum + replicasOf(it), 0);
  const groups = all.map(([, one]) => all.filter(([, other]) => kindOf(other) === kindOf(one)));
  const largest = groups.sort((a, b) => sizeOf(b) - sizeOf(a))[0] ?? [];
  const reachable = all.filter(([, service]) => portOf(service) !== null);
  const nodes = sizeOf(largest) > 1 || reachable.length === 0 ? largest : reachable;
  const names = nodes.map(([service]) => service);
  const port = nodes.map(([, service]) => portOf(service)).find((it) => it !== null);
  if (port === undefined)
    shell.warn(
      `${project.file} gives no TCP port for ${names.join(", ")}. Replace port ${DEFAULT_PORT} in the configuration with the right one.`,
    );
  return {
    kind: "project",
    file: project.file,
    project: project.name,
    services: names,
    others: all.map(([service]) => service).filter((service) => !names.includes(service)),
    port: port ?? DEFAULT_PORT,
  };
}

function replicasOf({ deploy, scale }: Mapping): number {
  const count = Number(scale ?? (isMapping(deploy) ? deploy.replicas : undefined) ?? 1);
  return Number.isInteger(count) ? count : 1;
}

/** The first TCP port inside the container: 80 for `8080:80`, `8080-8081:80-81` and `target: 80`. */
function portOf({ expose, ports }: Mapping): number | null {
  for (const entry of [ports, expose].flat()) {
    const text = isMapping(entry) ? `${entry.target}/${entry.protocol ?? "tcp"}` : String(entry);
    const port = Number(/(?:^|:)(\d+)(?:-\d+)?(?:\/tcp)?$/i.exec(text)?.[1]);
    if (port > 0) return port;
  }
  return null;
}

function startScriptIn(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, "utf8").replace(/^\uFEFF/, ""))?.scripts?.start;
  } catch (cause) {
    throw new UsageError(`${file} cannot be read: ${messageOf(cause)}`, { cause });
  }
}

function startOf(folder: string): DetectedProject | null {
  const file = join(folder, "package.json");
  if (!existsSync(file)) return null;
  const start = startScriptIn(file);
  if (typeof start !== "string") return null;
  // A command that needs no shell is started without npm, so that a kill takes effect immediately.
  const isPlain = /^(?:node|bun|deno|tsx) [\w./ =-]+$/.test(start);
  const command = isPlain ? start.split(" ") : ["npm", "start", "--silent"];
  return { kind: "program", from: "package.json", command };
}

const MAELSTROM = /\binit_ok\b|\bmaelstrom\b/i;

function programIn(folder: string): DetectedProject | null {
  const file = readdirSync(folder)
    .sort()
    .find((name) => PROGRAM.test(name));
  if (file === undefined) return null;
  if (MAELSTROM.test(readFileSync(join(folder, file), "utf8"))) return { kind: "maelstrom", file };
  const interpreter = INTERPRETERS[file.split(".").at(-1) ?? ""] ?? "node";
  return { kind: "program", from: file, command: [interpreter, file] };
}
