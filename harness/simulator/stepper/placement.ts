// Translates a command of the host into one that is the same in every copy of the project, and for every user.

import { accessSync, constants, readdirSync, realpathSync, statSync } from "node:fs";
import { basename, delimiter, dirname, isAbsolute, join, resolve } from "node:path";
import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Installation } from "../../software/software.ts";
import { assertNotForeign } from "./foreign-program.ts";
import { HOME } from "./machine-files.ts";
import { isHidden, type View } from "./view.ts";

const PROJECT = "/faultline/project";
const SOFTWARE = "/faultline/software";
/** Has a link to each program in the user's PATH that is not in one of the standard folders. */
const PROGRAMS = "/faultline/bin";
const STANDARD_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin".split(":");

/** A command as a definition gives it. */
export interface HostCommand {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The folder from which relative paths start. Null for a shipped server, which runs in its data folder. */
  readonly project: string | null;
  readonly installation?: Installation | null;
}

/** A command as a stepper starts it. */
export interface PlacedCommand {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly folder: string;
}

/** As in Maelstrom, a program runs in the current folder, because its arguments may be relative paths. */
export function maelstromCommand({ args, path }: NonNullable<Plan["binary"]>): HostCommand {
  return { command: [path, ...args], env: {}, project: process.cwd() };
}

/** @throws UsageError if the program does not exist. */
export function placedCommand(given: HostCommand, dataFolder: string): PlacedCommand {
  const { command, env, installation, project } = given;
  const [first = "", ...args] = command;
  const runtime = installation?.runtime?.find();
  const folders = [installation && `${SOFTWARE}/bin`, runtime, PROGRAMS, ...STANDARD_PATH];
  const all = {
    PATH: folders.filter(Boolean).join(":"),
    HOME,
    TZ: "UTC",
    LANG: "C.UTF-8",
    ...installation?.env,
    ...env,
    // LeakSanitizer traces its own process at the exit, and a process can have only one tracer.
    LSAN_OPTIONS: ["detect_leaks=0", env.LSAN_OPTIONS ?? []].flat().join(":"),
  };
  const file = first.startsWith(`${dataFolder}/`) ? first : programOf(given);
  assertNotForeign(file);
  // A program such as Python finds its packages from the path at which it was started.
  const program = first.includes("/") || STANDARD_PATH.includes(dirname(file)) ? first : file;
  return {
    command: [program, ...args].map((word) => placedText(word, given)),
    env: Object.fromEntries(Object.entries(all).map(([name, it]) => [name, placedText(it, given)])),
    folder: project === null ? dataFolder : PROJECT,
  };
}

/** Replaces the paths of the project and of the installed version. */
export function placedText(text: string, given: HostCommand): string {
  return movedFolders(given).reduce(
    (it, [placed, real]) =>
      it.replace(
        new RegExp(
          `(?<![\\w./-]/?)${escaped(real)}(?![\\w.-])|(?<=^-\\w|file:/*)${escaped(real)}(?![\\w.-])`,
          "g",
        ),
        placed,
      ),
    text,
  );
}

/** The file of the host that a stepped program knows by this path. */
export function hostPathOf(path: string, given: HostCommand): string {
  const [placed = "", real = ""] =
    movedFolders(given).find(([it]) => path.startsWith(`${it}/`)) ?? [];
  return real + path.slice(placed.length);
}

/** What the command needs in its view. */
export function placedFiles(given: HostCommand): Pick<View, "binds" | "links"> {
  const { project } = given;
  const binds = new Map(movedFolders(given));
  const isBound = (path: string) => [...binds.keys()].some((it) => `${path}/`.startsWith(`${it}/`));
  const reveal = (path: string, source = path): void => {
    if (!isBound(path)) binds.set(path, source);
  };
  // Scripts and links can have the real paths too.
  for (const real of [...binds.values()]) if (isHidden(real)) reveal(real);
  for (const { part, path } of namedFiles(given)) {
    for (const it of [path, realpathSync(path)]) if (isHidden(it)) reveal(surroundingsOf(it));
    const above = /^(\.\.\/)+[^/]+/.exec(part)?.[0];
    if (above && project !== null) reveal(resolve(PROJECT, above), resolve(project, above));
  }
  const links = new Map<string, string>();
  for (const [name, file] of unusualPrograms(project)) {
    const placed = placedText(file, given);
    links.set(`${PROGRAMS}/${name}`, placed);
    if (isHidden(placed)) reveal(surroundingsOf(placed));
  }
  return { binds, links };
}

/** The files and the search paths that a command names, as in `app.py`, `--config=app.conf` or `lib/*:classes`. */
export function namedFiles(given: HostCommand): readonly { part: string; path: string }[] {
  const { command, env, project } = given;
  const words = [
    ...command.map((text, at) => ({
      text,
      isList: /^--?(cp|class-?path)$/.test(command[at - 1] ?? ""),
    })),
    ...Object.entries(env).map(([name, text]) => ({ text, isList: /.PATH$/.test(name) })),
  ];
  const named = words.flatMap(({ isList, text }) =>
    [...new Set([text, ...text.split(/[\s:=,;"']+/)])].flatMap((word) => {
      const part = word.replace(/[^/]*\*.*$/, "");
      if (part === "" || (project === null && !isAbsolute(part))) return [];
      const path = resolve(project ?? "/", part);
      const status = statusOf(path);
      const isWanted = status?.isFile() || (status?.isDirectory() && (isList || part !== word));
      return isWanted ? [{ part, path }] : [];
    }),
  );
  const program = findProgram(given);
  return [...(program === null ? [] : [{ part: "", path: program }]), ...named];
}

/** Returns the file of a program, by default the command's own. Null if there is none. */
export function findProgram(given: HostCommand, name = given.command[0] ?? ""): string | null {
  const { env, installation, project } = given;
  if (name.includes("/")) return [resolve(project ?? "/", name)].find(isProgram) ?? null;
  const folders = [
    installation && join(installation.folder, "bin"),
    installation?.runtime?.find(),
    ...(env.PATH ?? process.env.PATH ?? "").split(delimiter),
    ...(env.PATH === undefined ? STANDARD_PATH : []),
  ];
  const files = folders.flatMap((it) => (it ? resolve(project ?? "/", it, name) : []));
  return files.find(isProgram) ?? null;
}

function programOf(given: HostCommand): string {
  const file = findProgram(given);
  if (file !== null) return file;
  const [name = ""] = given.command;
  const where = name.includes("/") ? `in ${given.project ?? "/"}` : "in the PATH";
  throw new UsageError(`there is no program '${name}' ${where}`, {
    hint: "The simulator takes programs from this machine. Build or install it, and make it executable. For a shipped server, run `npx faultline doctor NAME --fix`.",
  });
}

/** The longest real path comes first, because a project can contain the cache of versions. */
function movedFolders({ installation, project }: HostCommand): readonly [string, string][] {
  const all: [string, string | null | undefined][] = [
    [SOFTWARE, installation?.folder],
    [PROJECT, project],
  ];
  return all
    .filter((it): it is [string, string] => Boolean(it[1]))
    .sort(([, a], [, b]) => b.length - a.length);
}

/** A program usually needs the files beside it, or beside its `bin` folder. */
function surroundingsOf(path: string): string {
  const folder = statusOf(path)?.isDirectory() ? path : dirname(path);
  const candidates = [basename(folder) === "bin" ? dirname(folder) : folder, folder];
  return candidates.find(isHidden) ?? path;
}

/** npm adds the `node_modules/.bin` of every folder above the project. Those would differ between its copies. */
function unusualPrograms(project: string | null): ReadonlyMap<string, string> {
  const folders = [...(process.env.PATH ?? "").split(delimiter), dirname(process.execPath)].filter(
    (it) => isAbsolute(it) && (!it.includes("/node_modules/") || it.startsWith(`${project}/`)),
  );
  const found = new Map<string, string>();
  for (const folder of new Set(folders))
    for (const name of statusOf(folder)?.isDirectory() ? readdirSync(folder) : [])
      if (!found.has(name)) found.set(name, join(folder, name));
  return new Map([...found].filter(([, file]) => !STANDARD_PATH.includes(dirname(file))));
}

function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** Any word can arrive here, also one that is too long for a path. */
function statusOf(path: string) {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

function escaped(text: string): string {
  return text.replace(/[$()*+.?[\\\]^{|}]/g, "\\$&");
}
