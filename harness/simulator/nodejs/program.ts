import { readFileSync } from "node:fs";
import { isBuiltin, SourceMap } from "node:module";
import { dirname, relative, resolve } from "node:path";
import { compileFunction } from "node:vm";
import type * as Esbuild from "esbuild";
import { messageOf, UsageError } from "../../core/errors.ts";
import type { CommonJsModules } from "./commonjs.ts";
import {
  conversionOf,
  esbuild,
  forgetEditedFiles,
  isCommonJs,
  watchFile,
} from "./compiled-files.ts";
import { COMPILED, registerSourceMap } from "./stacks.ts";

/** Evaluates a program with fresh module state. Settles when its top-level `await`s have. */
export type Program = (modules: CommonJsModules) => void | Promise<void>;

const programs = new Map<string, Program>();

/** The name under which a bundle reaches the modules that are not part of it. */
const MODULES = "__faultlineModules";
const OUTSIDE = "outside";

/**
 * Compiles the program whose main file is `entry`, or returns it from the cache.
 * @throws UsageError naming the file and the line of a syntax error or of an import that cannot be resolved.
 */
export async function compileProgram(entry: string): Promise<Program> {
  if (forgetEditedFiles()) programs.clear();
  let program = programs.get(entry);
  if (program === undefined) {
    watchFile(entry);
    program = isCommonJs(entry) ? (modules) => void modules.load(entry, true) : await bundle(entry);
    programs.set(entry, program);
  }
  return program;
}

/**
 * Node.js cannot evaluate an ES module twice, or free it. The ES modules and TypeScript files of a program therefore
 * become the body of one async function. CommonJS files stay outside, where `__dirname` and computed paths work.
 */
async function bundle(entry: string): Promise<Program> {
  const folder = dirname(entry);
  const { outputFiles } = await esbuild()
    .build({
      // The importing file has no exports, so the output has no `export` statement.
      stdin: { contents: `import ${JSON.stringify(entry)};`, resolveDir: folder },
      absWorkingDir: folder,
      outfile: "bundle.js",
      bundle: true,
      write: false,
      format: "esm",
      platform: "node",
      target: "node20",
      conditions: [],
      mainFields: ["main"],
      supported: { "dynamic-import": false },
      ignoreAnnotations: true,
      keepNames: true,
      sourcemap: "external",
      sourcesContent: false,
      logLevel: "silent",
      plugins: [{ name: "faultline", setup: (build) => setUp(build, entry) }],
    })
    .catch((thrown) => {
      throw compileError(entry, thrown);
    });
  const textOf = (end: string): string =>
    outputFiles.find(({ path }) => path.endsWith(end))?.text ?? "";
  const map = JSON.parse(textOf(".map"));
  const sources = map.sources.map((source: string) => resolve(folder, decodeURIComponent(source)));
  registerSourceMap(entry, () => new SourceMap({ ...map, sources }));
  const body = `"use strict"; return (async () => {\n${textOf(".js").replace(/^#!/, "//")}\n})();`;
  const options = { filename: entry + COMPILED, lineOffset: -1 };
  const evaluate = compileFunction(body, [MODULES, "require"], options);
  return (modules) => evaluate(modules, modules.requireFrom(entry));
}

function setUp(build: Esbuild.PluginBuild, entry: string): void {
  const outside = (path: string, code: string) => ({ path, namespace: OUTSIDE, pluginData: code });
  build.onResolve({ filter: /./ }, async ({ path, importer, kind, resolveDir, pluginData }) => {
    if (pluginData === OUTSIDE) return undefined;
    const required = `requireFrom(${JSON.stringify(isBuiltin(path) ? entry : importer)})(${JSON.stringify(path)})`;
    if (isBuiltin(path) || path.startsWith("faultline/")) return outside(path, required);
    const found = await build.resolve(path, { importer, kind, resolveDir, pluginData: OUTSIDE });
    // A missing optional package must fail when the program asks for it, because the program may catch that.
    if (found.errors.length > 0)
      return kind === "import-statement" ? undefined : outside(path, required);
    if (found.external || !isCommonJs(found.path)) return undefined;
    return outside(found.path, `load(${JSON.stringify(found.path)})`);
  });
  build.onLoad({ filter: /./, namespace: OUTSIDE }, ({ pluginData }) => ({
    contents: `module.exports = ${MODULES}.${pluginData};`,
    loader: "js",
  }));
  build.onLoad({ filter: /./, namespace: "file" }, async ({ path }) => {
    watchFile(path);
    const source = readFileSync(path, "utf8");
    if (!/import\.meta|__dirname|__filename|require\.main/.test(source)) return undefined;
    const conversion = conversionOf(path, path === entry);
    const define = {
      ...conversion.define,
      __filename: JSON.stringify(path),
      __dirname: JSON.stringify(dirname(path)),
      ...(path === entry && { "require.main": "module" }),
    };
    const { code } = await build.esbuild.transform(source, {
      ...conversion,
      define,
      sourcemap: "inline",
    });
    return { contents: code, loader: "js" };
  });
}

function compileError(entry: string, thrown: unknown): UsageError {
  const [first] = (thrown as Partial<Esbuild.BuildFailure>).errors ?? [];
  const cause: Esbuild.Message | undefined = first?.detail?.errors?.[0] ?? first;
  const { file = entry, line = 1, column = 0 } = cause?.location ?? {};
  const place = `${relative(process.cwd(), resolve(dirname(entry), file))}:${line}:${column + 1}`;
  return new UsageError(`${place}: ${cause?.text ?? messageOf(thrown)}`, {
    hint: "Fix the program, or install the package that it imports.",
  });
}
