import { existsSync, readFileSync, statSync } from "node:fs";
import { createRequire, SourceMap } from "node:module";
import { dirname, extname, join, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { compileFunction } from "node:vm";
import type * as Esbuild from "esbuild";
import { COMPILED, registerSourceMap } from "./stacks.ts";

/** Evaluates a module. The parameters are those of Node.js's module wrapper. */
export type Evaluate = (
  this: unknown,
  exports: unknown,
  require: unknown,
  module: { exports: unknown },
  filename: string,
  dirname: string,
) => void;

const PARAMETERS = ["exports", "require", "module", "__filename", "__dirname"];
const TYPESCRIPT = /\.[cm]?tsx?$/;
/** A call of `import`, as opposed to the same word in a type comment. */
const DYNAMIC_IMPORT = /^(?!\s*(?:\*|\/[/*])).*(?<![\w.$])import\s*\(/m;

const compiled = new Map<string, Evaluate>();
const resolutions = new Map<string, string>();
/** The modification time of each cached file outside node_modules. */
const versions = new Map<string, number | undefined>();

/** Loaded on first use, because most commands never need it. */
export function esbuild(): typeof Esbuild {
  return createRequire(import.meta.url)("esbuild");
}

/** Records that something cached depends on `file`. */
export function watchFile(file: string): void {
  if (!file.includes(`${sep}node_modules${sep}`)) versions.set(file, versionOf(file));
}

/** Empties the caches if a file has been edited, as in a test that fixes a bug. Returns whether it did. */
export function forgetEditedFiles(): boolean {
  if ([...versions].every(([file, version]) => versionOf(file) === version)) return false;
  for (const file of versions.keys()) compiled.delete(file);
  versions.clear();
  resolutions.clear();
  return true;
}

function versionOf(file: string): number | undefined {
  return statSync(file, { throwIfNoEntry: false })?.mtimeMs;
}

/** Resolves a specifier as `require` does, and then as TypeScript does. @throws as `require.resolve`. */
export function resolved(specifier: string, parent: string): string {
  const key = `${parent}\n${specifier}`;
  let file = resolutions.get(key);
  if (file !== undefined) return file;
  const { resolve } = createRequire(parent);
  const path = specifier.startsWith("file:")
    ? decodeURIComponent(new URL(specifier).pathname)
    : specifier;
  try {
    file = resolve(path);
  } catch (thrown) {
    const base = join(path.startsWith(".") ? dirname(parent) : "/", path);
    file = [base.replace(/js$/, "ts"), `${base}.ts`].find(
      (it) => TYPESCRIPT.test(it) && existsSync(it),
    );
    if (file === undefined) throw thrown;
  }
  resolutions.set(key, file);
  return file;
}

/** Whether Node.js can evaluate the file as it is, inside the CommonJS wrapper. */
export function isCommonJs(file: string): boolean {
  if (extname(file) !== ".js" && extname(file) !== "") return /\.(cjs|json|node)$/.test(file);
  return !isInModulePackage(dirname(file)) && asCommonJs(readFileSync(file, "utf8"), file) !== null;
}

function isInModulePackage(folder: string): boolean {
  const manifest = join(folder, "package.json");
  if (existsSync(manifest)) return JSON.parse(readFileSync(manifest, "utf8")).type === "module";
  return dirname(folder) !== folder && isInModulePackage(dirname(folder));
}

/** Compiles a file for `require`. TypeScript and ES modules are converted. @throws on a syntax error. */
export function compiledFile(file: string): Evaluate {
  let evaluate = compiled.get(file);
  if (evaluate === undefined) {
    watchFile(file);
    evaluate = compile(readFileSync(file, "utf8").replace(/^\uFEFF/, ""), file);
    compiled.set(file, evaluate);
  }
  return evaluate;
}

function compile(source: string, file: string): Evaluate {
  if (file.endsWith(".json"))
    return (_exports, _require, module) => {
      module.exports = JSON.parse(source);
    };
  const needsConversion =
    TYPESCRIPT.test(file) || (source.includes("import") && DYNAMIC_IMPORT.test(source));
  const plain = needsConversion ? null : asCommonJs(source, file);
  if (plain !== null) return plain;
  const { code, map } = esbuild().transformSync(source, {
    ...conversionOf(file),
    format: "cjs",
    supported: { "dynamic-import": false },
    sourcemap: "external",
    sourcesContent: false,
  });
  registerSourceMap(file, () => new SourceMap(JSON.parse(map)));
  return compileFunction(code, PARAMETERS, { filename: file + COMPILED }) as Evaluate;
}

/** The options with which esbuild removes the types of one file and gives it its own `import.meta`. */
export function conversionOf(file: string, isMain = false): Esbuild.TransformOptions {
  const meta = {
    url: pathToFileURL(file).href,
    filename: file,
    dirname: dirname(file),
    main: isMain,
  };
  const properties = Object.entries(meta).map(([key, value]) => [
    `import.meta.${key}`,
    JSON.stringify(value),
  ]);
  return {
    sourcefile: file,
    loader: TYPESCRIPT.test(file) ? (file.endsWith("x") ? "tsx" : "ts") : "js",
    target: "node20",
    define: { "import.meta": JSON.stringify(meta), ...Object.fromEntries(properties) },
  };
}

function asCommonJs(source: string, file: string): Evaluate | null {
  try {
    return compileFunction(source.replace(/^#!/, "//"), PARAMETERS, { filename: file }) as Evaluate;
  } catch {
    return null;
  }
}
