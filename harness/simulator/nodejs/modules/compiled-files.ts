import { readFileSync, statSync } from "node:fs";
import { SourceMap } from "node:module";
import { dirname, resolve } from "node:path";
import { compileFunction } from "node:vm";
import { isDebugged, sourceMapComment } from "../debugger.ts";
import { COMPILED, type Locate, registerPositions, syntaxError } from "../stacks.ts";
import {
  IMPORT,
  type ModuleShape,
  originalColumn,
  type Rewritten,
  rewriteModule,
  rewriteScript,
} from "./module-syntax.ts";
import {
  attempt,
  forgetResolutions,
  isInstalled,
  type Project,
  packageAbove,
  TYPESCRIPT,
  tsconfigOf,
} from "./resolution.ts";
import { forgetPrograms, transpile } from "./typescript.ts";

/** Its parameters are `import`, and those of Node.js's module wrapper. */
type Wrapper = (this: unknown, ...args: unknown[]) => unknown;

export interface CompiledModule extends ModuleShape {
  readonly kind: "module";
  readonly wrapper: Wrapper;
  /** The source position of an offset in {@link ModuleShape.requests}, such as `/app/main.ts:3:8`. */
  placeOf(offset: number): string;
}

export type Compiled = CompiledModule | { readonly kind: "commonjs"; readonly wrapper: Wrapper };

const PARAMETERS = ["exports", "require", "module", "__filename", "__dirname", IMPORT];
/** Hides the first five. */
const MODULE_PARAMETERS = PARAMETERS.map((name) => (name === IMPORT ? name : `$$$${name}`));
/** A call of `import`, as opposed to the same word in a type comment. */
const DYNAMIC_IMPORT = /(?<![\w.$])import\s*\((?<!^\s*(?:\*|\/[/*]).{0,200})/m;
const MODULE_SYNTAX = /^\s*(?:import|export)\b(?!\s*[(=.])/m;
const SOURCE_MAP = /\/\/# sourceMappingURL=(\S+)\s*$/;

const sources = new Map<string, string>();
const compiled = new Map<string, { readonly source: string; readonly result: Compiled }>();
/** The modification time of each cached file outside node_modules. */
const versions = new Map<string, number | undefined>();

/** Empties the caches if a file has been edited, as in a test that fixes a bug. Returns whether it did. */
export function forgetEditedFiles(): boolean {
  if ([...versions].every(([file, version]) => versionOf(file) === version)) return false;
  for (const cache of [sources, compiled])
    for (const key of cache.keys()) if (!isInstalled(key)) cache.delete(key);
  versions.clear();
  forgetResolutions();
  forgetPrograms();
  return true;
}

function versionOf(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs;
}

/** The text of a real file, which is read only once. */
export function sourceOf(file: string): string {
  let source = sources.get(file);
  if (source === undefined) {
    if (!isInstalled(file)) versions.set(file, versionOf(file));
    source = readFileSync(file, "utf8").replace(/^\uFEFF/, "");
    sources.set(file, source);
  }
  return source;
}

/** Compiles a file once for all processes and runs. `source` can come from a hook. @throws SyntaxError */
export function compiledFile(file: string, source: string, project: Project): Compiled {
  const key = project.tsconfig !== undefined && !isInstalled(file) ? project.tsconfig + file : file;
  const known = compiled.get(key);
  if (known?.source === source) return known.result;
  const result = compile(source.replace(/^#!/, "//"), file, project);
  compiled.set(key, { source, result });
  return result;
}

/** If neither the name nor the package decides, a file is an ES module if it is not valid CommonJS. */
function compile(source: string, file: string, project: Project): Compiled {
  const isTyped = TYPESCRIPT.test(file);
  const as = (kind: Compiled["kind"]): Compiled => {
    if (!isTyped) return wrapped(kind, source, file, builtFrom(source, file));
    const { code, map } = transpile(source, file, kind === "commonjs", project);
    return wrapped(
      kind,
      code,
      file,
      locator(() => ({ ...JSON.parse(map), sources: [file] })),
    );
  };
  if (/\.c[jt]s$/.test(file)) return as("commonjs");
  if (isDeclaredModule(file)) return as("module");
  if (isTyped) {
    const tsconfig = tsconfigOf(file, project);
    if (tsconfig) sourceOf(tsconfig.path);
    const keepsImports =
      !tsconfig || /^(es|preserve)/i.test(`${tsconfig.config.compilerOptions?.module}`);
    if (source.includes("import.meta") || (keepsImports && MODULE_SYNTAX.test(source)))
      return as("module");
  }
  return attempt(() => as("commonjs")) ?? as("module");
}

/** Whether an ES module also has `require` and `__dirname`, as some runners of TypeScript allow. */
export function keepsRequire(file: string): boolean {
  return TYPESCRIPT.test(file) || !(isInstalled(file) || isDeclaredModule(file));
}

export function isDeclaredModule(file: string): boolean {
  return /\.m[jt]s$/.test(file) || packageAbove(dirname(file))?.type === "module";
}

/** @param inSource maps the positions of `code` to the files from which it was generated. */
function wrapped(kind: Compiled["kind"], code: string, file: string, inSource?: Locate): Compiled {
  const isTyped = TYPESCRIPT.test(file);
  const locate = (line: number, column: number): string =>
    inSource?.(line, column) ?? `${file}:${line + 1}:${column + 1}`;
  const wrap = ({ code: body, shifts }: Rewritten, parameters: string[], lineOffset: number) => {
    // Programs look for their own path in stacks, so a file keeps its name unless its positions have changed.
    const filename = isTyped || shifts.length > 0 ? file + COMPILED : file;
    const original: Locate = (line, at) => locate(line, originalColumn(code, shifts, line, at));
    if (isDebugged && (inSource || body !== code)) {
      // Debuggers disagree about the source map of a script that does not start in its first line.
      const shifted: Locate = (line, at) =>
        line + lineOffset < 0 ? null : original(line + lineOffset, at);
      registerPositions(file + COMPILED, shifted);
      const mapped = body + sourceMapComment(body, shifted);
      return compileFunction(mapped, parameters, { filename: file + COMPILED }) as Wrapper;
    }
    if (filename !== file || inSource) registerPositions(filename, original);
    return compileFunction(body, parameters, { filename, lineOffset }) as Wrapper;
  };
  try {
    if (kind === "commonjs") {
      const plain = { code, shifts: [] };
      return {
        kind,
        wrapper: wrap(DYNAMIC_IMPORT.test(code) ? rewriteScript(code, file) : plain, PARAMETERS, 0),
      };
    }
    const { code: body, shifts, ...shape } = rewriteModule(code, file);
    const wrapper = wrap(
      { code: body, shifts },
      keepsRequire(file) ? PARAMETERS : MODULE_PARAMETERS,
      -1,
    );
    const placeOf = (offset: number): string => {
      const lines = code.slice(0, offset).split("\n");
      return locate(lines.length - 1, lines.at(-1)?.length ?? 0);
    };
    return { ...shape, kind, wrapper, placeOf };
  } catch (thrown) {
    const { loc, message, stack } = thrown as SyntaxError & {
      loc?: { line: number; column: number };
    };
    const line = loc?.line ?? Number(/:(\d+)\n/.exec(stack ?? "")?.[1] ?? 1);
    throw syntaxError(file, line, loc?.column ?? 0, message.replace(/ \(\d+:\d+\)$/, ""));
  }
}

/** Follows the source map of a file that the project's own build has generated. */
function builtFrom(source: string, file: string): Locate | undefined {
  const url = isInstalled(file) ? undefined : SOURCE_MAP.exec(source)?.[1];
  if (url === undefined) return undefined;
  return locator(() => {
    const inline = /^data:.*;base64,(.*)/.exec(url)?.[1];
    const path = inline ? file : resolve(dirname(file), url);
    const map = JSON.parse(String(inline ? Buffer.from(inline, "base64") : readFileSync(path)));
    const absolute = (it: string): string => resolve(dirname(path), map.sourceRoot ?? "", it);
    return { ...map, sources: map.sources.map(absolute) };
  });
}

/** @param read returns a source map with absolute paths. It is called only when a stack needs it. */
function locator(read: () => ConstructorParameters<typeof SourceMap>[0]): Locate {
  let map: SourceMap | null | undefined;
  return (line, column) => {
    if (map === undefined) map = attempt(() => new SourceMap(read())) ?? null;
    const entry = map?.findEntry(line, column);
    if (entry === undefined || !("originalSource" in entry) || !entry.originalSource) return null;
    return `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  };
}
