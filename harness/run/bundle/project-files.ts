import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, isAbsolute, join, parse, relative, resolve } from "node:path";
import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { CONFIG_FILE } from "../../system/load-config.ts";
import type { RunFolder } from "../folder/run-folder.ts";
import { bundledFiles } from "./bundled-files.ts";
import type { TextKind } from "./secrets.ts";

/** The user's files in a bundle. They keep their paths, so that commands work in the unpacked folder. */
export interface Project {
  /** The path of the configuration file in the bundle. */
  readonly config: string | undefined;
  readonly files: ReadonlyMap<string, { readonly bytes: Buffer; readonly mode: number }>;
  /** Programs and other files that the run names, but that are not in the bundle. */
  readonly omitted: readonly string[];
  /** Modules that the files import, but that are not in the project. */
  readonly lostImports: readonly string[];
}

const IMPORT = /\b(?:from|import|require)\s*\(?\s*["'](\.\.?\/[^"']+)["']/g;
const ENDINGS = ["", ".ts", ".js", ".mjs", ".cjs", ".json", "/index.ts", "/index.js"];
/** Left out of an included folder: hidden files such as `.env`, installed packages, and runs. */
const SKIPPED = /^(?:\..*|node_modules|__pycache__|results|.*\.(?:tar\.gz|tgz))$/;

/**
 * Collects the configuration as the run saved it, the files in `include`, and the modules that they import.
 * @throws UsageError if a path in `include` is not in the project.
 */
export function projectOf(folder: RunFolder, plan: Plan, include: readonly string[]): Project {
  const given = plan.service?.config;
  const root = given !== undefined && isOutside(relative(".", given)) ? dirname(given) : ".";
  const config = given && relative(root, given);
  const files = new Map<string, { bytes: Buffer; mode: number }>();
  const lostImports: string[] = [];
  const statOf = (file: string) => statSync(join(root, file), { throwIfNoEntry: false });
  const add = (file: string, source = join(root, file)): void => {
    if (files.has(file)) return;
    const bytes = readFileSync(source);
    files.set(file, { bytes, mode: statSync(source).mode & 0o100 ? 0o755 : 0o644 });
    for (const [, name = ""] of /\.[cm]?[jt]sx?$/.test(file)
      ? String(bytes).matchAll(IMPORT)
      : []) {
      const path = join(dirname(file), name);
      const paths = [...ENDINGS.map((it) => path + it), path.replace(/js$/, "ts")];
      const found = paths.find((it) => !isOutside(it) && statOf(it)?.isFile());
      if (found) add(found);
      else lostImports.push(path);
    }
  };
  const addAll = (path: string): void => {
    if (statOf(path)?.isFile()) add(path);
    else
      for (const entry of readdirSync(join(root, path), { withFileTypes: true }))
        if (!SKIPPED.test(entry.name) && (entry.isFile() || entry.isDirectory()))
          addAll(join(path, entry.name));
  };
  const saved = bundledFiles(folder).find((it) => it.startsWith("definition/"));
  if (saved) add(config ?? saved, join(folder.path, saved));
  const words = [...files.values()].flatMap(({ bytes }) => String(bytes).split(/["'`]/));
  for (const path of include) {
    if (!existsSync(path) || isOutside(relative(root, path)))
      throw new UsageError(`--include ${path}: there is no such file in ${resolve(root)}`, {
        hint: "Run bundle in the folder in which you started the run, and name a file or folder in it.",
      });
    addAll(relative(root, path));
  }
  // `faultline check` loads only this file.
  if (config && !files.has(CONFIG_FILE))
    files.set(CONFIG_FILE, {
      bytes: Buffer.from(`export { default } from ${JSON.stringify(`./${config}`)};\n`),
      mode: 0o644,
    });
  const { args = [], path = "" } = plan.binary ?? {};
  const named = namedFiles(root, dirname(config ?? ""), [...words, path, ...args]);
  const stepped = Object.keys(plan.stepper?.programs ?? {}).filter(
    (it) => !isAbsolute(it) && it !== ".",
  );
  const needed = new Set([...named, ...stepped.map((it) => join(dirname(config ?? ""), it))]);
  const has = (path: string) => [...files.keys()].some((it) => `${it}/`.startsWith(`${path}/`));
  return { config, files, omitted: [...needed].filter((it) => !has(it)), lostImports };
}

export function kindOf(file: string): TextKind {
  return /\.(?:[cm]?[jt]sx?(?:\.txt)?|py|go|rb|rs|java)$/.test(file) ? "source" : "settings";
}

/** The files that words of a definition stand for: `src/api.js`, `tasks` for `tasks.py`, and `npm` for `package.json`. */
function namedFiles(root: string, folder: string, words: readonly string[]): readonly string[] {
  const entries = existsSync(join(root, folder)) ? readdirSync(join(root, folder)) : [];
  const paths = words
    .filter((word) => /^[\w.][\w./:-]{0,200}$/.test(word))
    .flatMap((word) => [
      /^(?:npm|npx|pnpm|yarn)$/.test(word) ? "package.json" : word,
      ...entries.filter((it) => it.endsWith(".py") && parse(it).name === word.split(":")[0]),
    ]);
  const isFile = (it: string): boolean =>
    existsSync(join(root, it)) && statSync(join(root, it)).isFile();
  return [...new Set(paths.map((it) => join(folder, it)))].filter(isFile);
}

function isOutside(path: string): boolean {
  return path.split("/")[0] === "..";
}
