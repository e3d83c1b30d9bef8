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

let resolutions = new WeakMap<Project, Map<string, Map<string, string>>>();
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
  const byParent = resolutions.get(project) ?? new Map<string, Map<string, string>>();
  const known = byParent.get(parent) ?? new Map<string, string>();
  const key = kind === "require" ? specifier : `\n${specifier}`;
  let file = known.get(key);
  if (file === undefined) {
    file = find(specifier, parent, kind, project);
    resolutions.set(project, byParent.set(parent, known.set(key, file)));
  }
  return file;
}

function find(specifier: string, parent: string, kind: LoadKind, project: Project): string {
  const native = createRequire(parent).resolve;
  const prefersTypes = TYPESCRIPT.test(parent);
  const asFile = (path: string): string | undefined => {
    const typed = (): string | undefined =>
      [path.replace(/\.([cm]?)js(x?)$/, ".$1ts$2"), `${path}.ts`, `${path}.tsx`, `${path}/index.ts`]
        .filter((it) => statSync(dirname(it), { throwIfNoEntry: false })?.isDirectory())
        .find((it) => statSync(it, { throwIfNoEntry: false })?.isFile());
    const first = attempt(() => (prefersTypes ? typed() : undefined));
    return attempt(() => native(first ?? path)) ?? attempt(() => realpathSync(typed() ?? "\0"));
  };
  if (RELATIVE.test(specifier) || isAbsolute(specifier)) {
    const slash = /(^|\/)\.{0,2}$/.test(specifier) ? sep : "";
    return asFile(resolve(dirname(parent), specifier) + slash) ?? native(specifier);
  }
  const byPaths = (): string | undefined => {
    const tsconfig = tsconfigOf(parent, project);
    const paths = (tsconfig && createPathsMatcher(tsconfig)?.(specifier)) ?? [];
    return paths.map(asFile).find(Boolean);
  };
  const byPackage = (): string | undefined => {
    const conditions = ["node", "module-sync", kind, ...project.conditions];
    const [target] = attempt(() => targetsOf(specifier, parent, conditions)) ?? [];
    if (target === undefined || isBuiltin(target)) return target;
    return isAbsolute(target) ? asFile(target) : find(target, parent, kind, project);
  };
  return (
    (prefersTypes ? byPaths() : undefined) ??
    byPackage() ??
    attempt(() => native(specifier)) ??
    byPaths() ??
    native(specifier)
  );
}

/** The paths or packages to which the `imports` or `exports` of a package.json map a specifier. */
function targetsOf(specifier: string, parent: string, conditions: readonly string[]): string[] {
  const own = packageAbove(dirname(parent));
  const inside = ({ folder }: Package, targets: readonly string[]): string[] =>
    targets.map((it) => (RELATIVE.test(it) ? join(folder, it) : it));
  if (specifier.startsWith("#"))
    return own?.imports ? inside(own, resolveImports(own.imports, specifier, conditions)) : [];
  const [, name = "", subpath = ""] = /^((?:@[^/]+\/)?[^/]+)\/?(.*)$/.exec(specifier) ?? [];
  let found = own?.name === name && own.exports ? own : null;
  for (const folder of createRequire(parent).resolve.paths(specifier) ?? [])
    found ??= packageIn(join(folder, name));
  if (found?.exports) return inside(found, resolveExports(found.exports, subpath, conditions));
  return found ? [join(found.folder, subpath) + (subpath === "" ? sep : "")] : [];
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
