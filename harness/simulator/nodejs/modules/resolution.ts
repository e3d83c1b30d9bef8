import { readFileSync, realpathSync, statSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, isAbsolute, join, resolve, sep } from "node:path";
import { createPathsMatcher, getTsconfig, parseTsconfig, type TsConfigResult } from "get-tsconfig";
import {
  type PathConditions,
  type PathConditionsMap,
  resolveExports,
  resolveImports,
} from "resolve-pkg-maps";

export const TYPESCRIPT = /\.([cm]?tsx?|jsx)$/;
export const RELATIVE = /^\.\.?(\/|$)/;
/** A specifier that ends in `/`, `.` or `..` can only mean a folder. */
const FOLDER = /(^|\/)\.{0,2}$/;
/** Splits `@scope/name/sub/path` after the package's name. */
const NAME_AND_SUBPATH = /^((?:@[^/]+\/)?[^/]+)\/?(.*)$/;

export type LoadKind = "import" | "require";

/** What a command changes about the way that files are found and compiled. */
export interface Project {
  readonly conditions: readonly string[];
  /** An absolute path. Default: the nearest tsconfig.json above each file. */
  readonly tsconfig: string | undefined;
}

interface Package {
  readonly folder: string;
  readonly name?: string;
  readonly type?: string;
  readonly exports?: PathConditions | null;
  readonly imports?: PathConditionsMap;
}

type FilesByKind = Record<LoadKind, Map<string, string>>;

/** Resolved files by project, importing file, kind of load and specifier. */
let resolutions = new WeakMap<Project, Map<string, FilesByKind>>();
const packages = new Map<string, Package | null>();
const tsconfigs = new Map<string, TsConfigResult | null>();

export function forgetResolutions(): void {
  resolutions = new WeakMap();
  packages.clear();
  tsconfigs.clear();
}

export function isInstalled(file: string): boolean {
  return file.includes(`${sep}node_modules${sep}`);
}

/**
 * Finds a real file as Node.js does, and also as TypeScript does. A package's `imports` can lead to the name of a
 * built-in module. @throws as `require.resolve`.
 */
export function resolved(
  specifier: string,
  parent: string,
  kind: LoadKind,
  project: Project,
): string {
  const cached = resolutions.get(project)?.get(parent)?.[kind].get(specifier);
  if (cached !== undefined) return cached;
  const file = find(specifier, parent, kind, project);
  const byParent = resolutions.get(project) ?? new Map<string, FilesByKind>();
  const byKind = byParent.get(parent) ?? { import: new Map(), require: new Map() };
  byKind[kind].set(specifier, file);
  byParent.set(parent, byKind);
  resolutions.set(project, byParent);
  return file;
}

/** Each branch ends with Node.js's own lookup, so that a missing module throws the usual error. */
function find(specifier: string, parent: string, kind: LoadKind, project: Project): string {
  const byNode = () => createRequire(parent).resolve(specifier);
  if (RELATIVE.test(specifier) || isAbsolute(specifier)) {
    const path = resolve(dirname(parent), specifier);
    return fileAt(FOLDER.test(specifier) ? path + sep : path, parent) ?? byNode();
  }
  const byTsconfig = () => findByTsconfigPaths(specifier, parent, project);
  const byPackage = () => findInPackage(specifier, parent, kind, project) ?? attempt(byNode);
  if (TYPESCRIPT.test(parent)) return byTsconfig() ?? byPackage() ?? byNode();
  return byPackage() ?? byTsconfig() ?? byNode();
}

/** Completes a path with an extension or an index file. A TypeScript file prefers other TypeScript files. */
function fileAt(path: string, parent: string): string | undefined {
  const preferred = TYPESCRIPT.test(parent) ? typeScriptFileAt(path) : undefined;
  const found = attempt(() => createRequire(parent).resolve(preferred ?? path));
  if (found !== undefined) return found;
  const fallback = typeScriptFileAt(path);
  return fallback && attempt(() => realpathSync(fallback));
}

function typeScriptFileAt(path: string): string | undefined {
  const sourceOfJs = path.replace(/\.([cm]?)js(x?)$/, ".$1ts$2");
  return attempt(() =>
    [sourceOfJs, `${path}.ts`, `${path}.tsx`, `${path}/index.ts`]
      .filter((it) => statSync(dirname(it), { throwIfNoEntry: false })?.isDirectory())
      .find((it) => statSync(it, { throwIfNoEntry: false })?.isFile()),
  );
}

function findByTsconfigPaths(specifier: string, parent: string, project: Project) {
  const tsconfig = tsconfigOf(parent, project);
  const paths = (tsconfig && createPathsMatcher(tsconfig)?.(specifier)) ?? [];
  return paths.map((path) => fileAt(path, parent)).find(Boolean);
}

function findInPackage(specifier: string, parent: string, kind: LoadKind, project: Project) {
  const conditions = ["node", "module-sync", kind, ...project.conditions];
  const [target] = attempt(() => targetsOf(specifier, parent, conditions)) ?? [];
  if (target === undefined || isBuiltin(target)) return target;
  return isAbsolute(target) ? fileAt(target, parent) : find(target, parent, kind, project);
}

/** The paths or packages to which the `imports` or `exports` of a package.json map a specifier. */
function targetsOf(specifier: string, parent: string, conditions: readonly string[]): string[] {
  const own = packageAbove(dirname(parent));
  const inside = ({ folder }: Package, targets: readonly string[]): string[] =>
    targets.map((it) => (RELATIVE.test(it) ? join(folder, it) : it));
  if (specifier.startsWith("#"))
    return own?.imports ? inside(own, resolveImports(own.imports, specifier, conditions)) : [];
  const [, name = "", subpath = ""] = NAME_AND_SUBPATH.exec(specifier) ?? [];
  // A package with `exports` can import itself by name.
  let found = own?.name === name && own.exports ? own : null;
  for (const nodeModules of createRequire(parent).resolve.paths(specifier) ?? [])
    found ??= packageIn(join(nodeModules, name));
  if (found === null) return [];
  if (found.exports) return inside(found, resolveExports(found.exports, subpath, conditions));
  return [subpath === "" ? found.folder + sep : join(found.folder, subpath)];
}

/** The nearest package.json, which decides whether `.js` files are ES modules. */
export function packageAbove(folder: string): Package | null {
  if (folder.endsWith(`${sep}node_modules`)) return null;
  return packageIn(folder) ?? (dirname(folder) === folder ? null : packageAbove(dirname(folder)));
}

function packageIn(folder: string): Package | null {
  if (!packages.has(folder)) {
    const manifest = attempt(() => JSON.parse(readFileSync(join(folder, "package.json"), "utf8")));
    const { exports, imports, name, type } = manifest ?? {};
    packages.set(folder, manifest ? { folder, exports, imports, name, type } : null);
  }
  return packages.get(folder) ?? null;
}

/** The configuration that applies to a file, with everything that it extends. Installed packages have none. */
export function tsconfigOf(file: string, { tsconfig }: Project): TsConfigResult | null {
  if (isInstalled(file)) return null;
  const key = tsconfig ?? dirname(file);
  if (!tsconfigs.has(key))
    tsconfigs.set(
      key,
      tsconfig ? { path: tsconfig, config: parseTsconfig(key) } : getTsconfig(key),
    );
  return tsconfigs.get(key) ?? null;
}

export function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
