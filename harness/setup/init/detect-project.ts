import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf, UsageError } from "../../core/errors.ts";
import { composeProjectIn, type Shell } from "./compose-project.ts";
import { type ComposeRoles, rolesOfServices } from "./compose-roles.ts";

/** The testable system that was detected in a folder. */
export type DetectedProject =
  | ({ readonly kind: "project"; readonly file: string; readonly project: string } & ComposeRoles)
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

/** Looks for a Compose project, then a start script in package.json, then a program with a common name. */
export function detectProject(folder: string, shell: Shell): DetectedProject {
  return projectIn(folder, shell) ?? startOf(folder) ?? programIn(folder) ?? { kind: "nothing" };
}

function projectIn(folder: string, shell: Shell): DetectedProject | null {
  const project = composeProjectIn(folder, shell);
  if (project === null) return null;
  const { file, name, services } = project;
  const found = rolesOfServices(services, (message) => shell.warn(`${file}: ${message}`));
  if (found.roles.length > 0) return { kind: "project", file, project: name, ...found };
  shell.warn(`${file} has no service that starts by default, so it is skipped.`);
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
