import { createRequire } from "node:module";
import { dirname, extname } from "node:path";
import type * as Esbuild from "esbuild";
import type { TsConfigResult } from "get-tsconfig";
import type * as Ts from "typescript";
import { syntaxError } from "../stacks.ts";
import {
  attempt,
  isInstalled,
  type Project,
  resolved,
  TYPESCRIPT,
  tsconfigOf,
} from "./resolution.ts";

export interface Transpiled {
  readonly code: string;
  /** The source map, as JSON. */
  readonly map: string;
}

const DECORATOR = /^\s*(?:export\s+)?@[\w.]+[(\s]/m;

/** The latest program for each configuration and format. The one for a main file holds most of the project. */
const programs = new Map<string, Ts.Program>();

export function forgetPrograms(): void {
  programs.clear();
}

/** Converts TypeScript to JavaScript as the file's tsconfig.json says, without checking types. @throws SyntaxError */
export function transpile(
  source: string,
  file: string,
  toCommonJs: boolean,
  project: Project,
): Transpiled {
  const tsconfig = tsconfigOf(file, project);
  const compilerOptions = tsconfig?.config.compilerOptions ?? {};
  if (tsconfig && compilerOptions.emitDecoratorMetadata) {
    const ts: typeof Ts | undefined = attempt(() => createRequire(file)("typescript"));
    if (ts?.createProgram) return emit(ts, tsconfig, source, file, toCommonJs, project);
    const at = source.search(DECORATOR);
    if (at !== -1) {
      const text = `${tsconfig.path} sets emitDecoratorMetadata, for which the project needs the package typescript, version 5 or 6`;
      throw syntaxError(file, source.slice(0, at).split("\n").length, 0, text);
    }
  }
  // Loaded on first use, because most commands never need it.
  const esbuild: typeof Esbuild = createRequire(import.meta.url)("esbuild");
  try {
    return esbuild.transformSync(source, {
      sourcefile: file,
      loader: file.endsWith("x") ? "tsx" : "ts",
      target: "node20",
      ...(toCommonJs && { format: "cjs" }),
      tsconfigRaw: JSON.stringify({ compilerOptions }),
      keepNames: true,
      sourcemap: "external",
      sourcesContent: false,
      logLevel: "silent",
    });
  } catch (thrown) {
    const [first] = (thrown as Partial<Esbuild.TransformFailure>).errors ?? [];
    if (!first?.location) throw thrown;
    throw syntaxError(file, first.location.line, first.location.column, first.text);
  }
}

/**
 * Only TypeScript's own compiler emits decorator metadata. It reads the project's other files too, because the metadata
 * of a property depends on whether its imported type is a class, an enum or an alias. Packages' types are not needed.
 */
function emit(
  ts: typeof Ts,
  { config, path }: TsConfigResult,
  source: string,
  file: string,
  toCommonJs: boolean,
  project: Project,
): Transpiled {
  const key = `${toCommonJs} ${path}`;
  let program = programs.get(key);
  if (program?.getSourceFile(file)?.text !== source) {
    const given = ts.convertCompilerOptionsFromJson(config.compilerOptions, dirname(path)).options;
    const options: Ts.CompilerOptions = {
      ...given,
      module: toCommonJs ? ts.ModuleKind.CommonJS : ts.ModuleKind.ESNext,
      moduleResolution: ts.ModuleResolutionKind.Bundler,
      ...Object.fromEntries(TURNED_OFF.map((name) => [name, false])),
      sourceMap: true,
      noLib: true,
      types: [],
      suppressOutputPathCheck: true,
    };
    const host = ts.createCompilerHost(options);
    host.readFile = (name) => (name === file ? source : ts.sys.readFile(name));
    host.resolveModuleNames = (names, parent) =>
      names.map((name) => {
        const found = attempt(() => resolved(name, parent, "import", project)) ?? "";
        const isOwn = TYPESCRIPT.test(found) && !isInstalled(found);
        return isOwn ? { resolvedFileName: found, extension: extname(found) } : undefined;
      });
    program = ts.createProgram(
      [...(program?.getRootFileNames() ?? []), file],
      options,
      host,
      program,
    );
    programs.set(key, program);
  }
  const parsed = program.getSourceFile(file) as Ts.SourceFile;
  const [problem] = program.getSyntacticDiagnostics(parsed);
  if (problem) {
    const { line, character } = parsed.getLineAndCharacterOfPosition(problem.start);
    const text = ts.flattenDiagnosticMessageText(problem.messageText, " ");
    throw syntaxError(file, line + 1, character, text);
  }
  const output = { code: "", map: "" };
  program.emit(parsed, (name, text) => {
    output[name.endsWith(".map") ? "map" : "code"] = text;
  });
  return output;
}

const TURNED_OFF = [
  ...["noEmit", "noEmitOnError", "emitDeclarationOnly", "declaration", "declarationMap"],
  ...["composite", "incremental", "inlineSourceMap", "importHelpers"],
];
