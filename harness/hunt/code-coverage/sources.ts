// Finds a source file from the name that a compiler recorded, possibly on another machine.

import { spawnSync } from "node:child_process";
import { type Dirent, readdirSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { basename, isAbsolute, join, relative, resolve } from "node:path";
import type { FileLines } from "./lines.ts";

export interface Source {
  readonly path: string;
  readonly texts: readonly string[];
  /** Whether the file was modified after the build, so that its lines may have moved. */
  readonly isNewer: boolean;
}

export interface CoveredFile extends FileLines {
  readonly source: Source | null;
}

interface ProjectFile {
  readonly path: string;
  /** Its name in a Go build with `-trimpath`. */
  readonly inModule: string;
}

/** A binary can name any file, and the page gets shared. */
const SOURCE =
  /\.(go|rs|[ch](c|h|pp|xx|\+\+)?|[it]pp|tcc|in[cl]|def|[sly]|zig|java|kt|scala|groovy|clj)$/i;
const MAX_SOURCE_BYTES = 16e6;
const MAX_FOLDERS = 20_000;
const SKIPPED_FOLDER = /^(\..*|node_modules|results|target|missing-source)$/;
const GO_MODULE = /^(?:.*\/pkg\/mod\/)?([^/][^@]*@v\d.*)$/;
const CRATE = /\/registry\/src\/[^/]+\/(.*)$/;

export function sourceFinder(project: string): (file: FileLines) => Source | null {
  let index: ReadonlyMap<string, readonly ProjectFile[]> | undefined;
  let goCache: string | undefined;
  const crates = join(process.env.CARGO_HOME ?? join(homedir(), ".cargo"), "registry/src");

  function* candidates(file: FileLines): Generator<string> {
    const { name } = file;
    yield resolve(project, name);
    const [inModule, inCrate] = [GO_MODULE.exec(name)?.[1], CRATE.exec(name)?.[1]];
    if (inModule) {
      goCache ??= goModuleCache();
      yield join(
        goCache,
        inModule.replace(/[A-Z](?=.*@)/g, (it) => `!${it.toLowerCase()}`),
      );
    }
    if (inCrate) yield* entriesOf(crates).map((it) => join(crates, it.name, inCrate));
    index ??= indexOf(resolve(project));
    // A vendored or replaced module has no version in its path.
    const wanted = inModule?.replace(/@[^/]+/, "") ?? name;
    const namesakes = index.get(basename(name)) ?? [];
    yield* matchOf(wanted, file.isOwn && !inModule, namesakes, project);
  }

  return (file) => {
    if (!SOURCE.test(file.name)) return null;
    for (const path of candidates(file)) {
      const source = read(path, file);
      if (source) return source;
    }
    return null;
  };
}

/** Returns at most one path, because a wrong file is worse than none. */
function matchOf(
  name: string,
  isOwn: boolean,
  namesakes: readonly ProjectFile[],
  project: string,
): readonly string[] {
  const ending = `/${name.replace(/^(\.\.\/)+/, "")}`;
  const exact = namesakes.filter((it) => it.inModule === name || it.path.endsWith(ending));
  if (exact.length > 0) return exact.length === 1 ? exact.map((it) => it.path) : [];
  if (!isOwn || (name.endsWith(".go") && !isAbsolute(name))) return [];
  // The project was built in another folder, such as /src of a container.
  return namesakes
    .map((it) => it.path)
    .filter((path) => name.endsWith(`/${relative(project, path)}`))
    .sort((a, b) => b.length - a.length)
    .slice(0, 1);
}

function read(path: string, { builtMs = Infinity, lines }: FileLines): Source | null {
  const text = textOf(path);
  if (text === null) return null;
  const texts = text.replace(/^\ufeff|\r?\n$/g, "").split(/\r?\n/);
  // A package's files never change, but they can be downloaded after the build.
  const isNewer = !/@v\d/.test(path) && !CRATE.test(path) && statSync(path).mtimeMs > builtMs;
  return { path, texts, isNewer: isNewer || texts.length < (lines.at(-1)?.number ?? 0) };
}

/** By base name. The search is breadth-first, so that its limit drops the deepest folders. */
function indexOf(project: string): ReadonlyMap<string, readonly ProjectFile[]> {
  const index = new Map<string, ProjectFile[]>();
  const folders: ProjectFile[] = [{ path: project, inModule: "/" }];
  for (const folder of folders) {
    const declared = textOf(join(folder.path, "go.mod"))?.match(/^module\s+"?([^\s"]+)/m)?.[1];
    for (const entry of entriesOf(folder.path)) {
      const { name } = entry;
      const found = {
        path: join(folder.path, name),
        inModule: join(declared ?? folder.inModule, name),
      };
      if (entry.isDirectory()) {
        if (!SKIPPED_FOLDER.test(name) && folders.length < MAX_FOLDERS) folders.push(found);
      } else if (SOURCE.test(name)) index.set(name, [...(index.get(name) ?? []), found]);
    }
  }
  return index;
}

function goModuleCache(): string {
  // In a module's folder, Go might first download another version of itself.
  const options = { cwd: "/", encoding: "utf8", timeout: 10_000 } as const;
  return (
    process.env.GOMODCACHE ||
    spawnSync("go", ["env", "GOMODCACHE"], options).stdout?.trim() ||
    join(homedir(), "go/pkg/mod")
  );
}

function textOf(path: string): string | null {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() && stats.size <= MAX_SOURCE_BYTES ? readFileSync(path, "utf8") : null;
  } catch {
    return null;
  }
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}
