import type * as Fs from "node:fs";
import { existsSync } from "node:fs";
import { isBuiltin } from "node:module";
import { delimiter, join, relative, resolve } from "node:path";
import { parseEnv } from "node:util";
import { messageOf, UsageError } from "../../core/errors.ts";
import * as assertions from "../../node/assert.ts";
import { onAssertImported } from "../engine/assertions.ts";
import type { NodeDisk, Substitutes } from "../engine/incarnation.ts";
import { betterSqliteAddon, isSqliteAddon, nodeSqlite } from "../servers/sqlite/bindings.ts";
import { refusedModules } from "./escapes.ts";
import { ADDON_HINT, loadAddon } from "./modules/addons.ts";
import { builtinCopy } from "./modules/builtins.ts";
import { compiledFile, forgetEditedFiles, sourceOf } from "./modules/compiled-files.ts";
import { Loader } from "./modules/loader.ts";
import { IMPORT_FROM } from "./modules/module-syntax.ts";
import { attempt, type Project, resolved, TYPESCRIPT } from "./modules/resolution.ts";
import type { NodeCommand } from "./node-command.ts";
import { REDUNDANT_MODULES, TRACING_HOOKS } from "./node-options.ts";
import { type Patch, patchFunction, patchValue } from "./patches.ts";
import { consoleObject, exitState, onUncaught, processObject } from "./process-object.ts";
import { Changes } from "./shared-objects.ts";
import type { SimProcess, Simulation } from "./sim-process.ts";
import type { MessagePort } from "./threads/message-ports.ts";
import { threadsModule } from "./threads/workers.ts";

/** A command whose main file has been found. */
export interface Program extends NodeCommand {
  readonly project: Project;
  /** Runs in place of the file's contents. */
  readonly source?: string;
}

const ASSERT_MODULE = "faultline/assert";
/** Programs load these to run TypeScript or to map stacks, which the simulator does itself. */
const REGISTRATIONS =
  /^(tsx(\/cjs|\/esm)?|esbuild-register|(ts-node|source-map-support|@swc-node)\/register.*)$/;
const REQUIRED = /\brequire\("([^"]+)"\)/g;

const tables = new WeakMap<Simulation, Map<string, unknown>>();
const projects = new Map<string, Project>();
/** The files whose static imports have been compiled. */
const checked = new WeakMap<object, Project>();

/**
 * Finds the main file of a command, and compiles what it imports. That can take long, and an event must not.
 * @throws UsageError naming the file and the line of a syntax error or of an import that cannot be resolved.
 */
export function prepareProgram(command: NodeCommand, node: string): Program {
  forgetEditedFiles();
  const {
    conditions,
    cwd,
    env,
    file: path,
    tsconfig = env.TS_NODE_PROJECT ?? env.TSX_TSCONFIG_PATH,
  } = command;
  const given = { conditions, tsconfig: tsconfig && resolve(cwd, tsconfig) };
  const project = projects.get(JSON.stringify(given)) ?? given;
  projects.set(JSON.stringify(given), project);
  const file = attempt(() => resolved(path, path, "require", project));
  if (file === undefined)
    throw new UsageError(
      `${node} cannot start: ${path} ${existsSync(path) ? "has no main file" : "does not exist"}`,
      {
        hint: `Relative paths in a command start in ${cwd}. If a build creates the file, build before the run.`,
      },
    );
  try {
    compileImports(file, project, new Set());
  } catch (cause) {
    const message = messageOf(cause).replace(/^\S+(?=:\d+:\d+: )/, (it) =>
      relative(process.cwd(), it),
    );
    throw new UsageError(message, {
      hint: "Fix the program, or install the package that it imports.",
    });
  }
  return { ...command, file, project };
}

function compileImports(file: string, project: Project, seen: Set<string>): void {
  if (seen.has(file) || isBuiltin(file) || /\.(json|node)$/.test(file)) return;
  seen.add(file);
  const compiled = compiledFile(file, sourceOf(file), project);
  if (checked.get(compiled) === project) return;
  const isProvided = (it: string): boolean =>
    isBuiltin(it) || it === ASSERT_MODULE || REGISTRATIONS.test(it);
  if (compiled.kind === "module")
    for (const { specifier, offset } of compiled.requests.filter(
      (it) => !isProvided(it.specifier),
    )) {
      const found = attempt(() =>
        resolved(specifier.replace(/^file:\/\/|\?.*/g, ""), file, "import", project),
      );
      if (found === undefined)
        throw new Error(`${compiled.placeOf(offset)}: Could not resolve "${specifier}"`);
      compileImports(found, project, seen);
    }
  else if (TYPESCRIPT.test(file))
    for (const [, specifier = ""] of String(compiled.wrapper).matchAll(REQUIRED)) {
      // A missing optional package must fail when the program asks for it, because the program may catch that.
      const found = attempt(() => resolved(specifier, file, "require", project));
      if (found !== undefined && TYPESCRIPT.test(found)) compileImports(found, project, seen);
    }
  checked.set(compiled, project);
}

/** Runs a program as the first event of `process`. */
export function runProgram(process: SimProcess, program: Program, disk: NodeDisk): void {
  const loader = createLoader(process, program, disk);
  const require = loader.Module.createRequire(join(program.cwd, "noop.js"));
  const object = process.local(processObject);
  const fs = (): typeof Fs => require("node:fs") as typeof Fs;
  const variablesIn = (path: unknown): object =>
    parseEnv(fs().readFileSync(path as string, "utf8"));
  const addVariables = (variables: object): void =>
    void Object.assign(process.env, { ...variables, ...process.env });
  const isTyped = TYPESCRIPT.test(program.file);
  Object.defineProperties(
    object,
    Object.getOwnPropertyDescriptors({
      // The real functions would bypass the simulated disk.
      getBuiltinModule: (name: string) => (isBuiltin(name) ? require(name) : undefined),
      loadEnvFile: (path = ".env") => addVariables(variablesIn(path)),
      chdir(folder: string): void {
        fs().readdirSync(folder);
        process.cwd = fs().realpathSync(folder);
      },
      get mainModule() {
        return loader.mainModule;
      },
      // Route and migration loaders look here to see whether they may import TypeScript.
      _preload_modules: [...(isTyped ? ["tsx"] : []), ...program.required],
    }),
  );
  if (isTyped) loader.Module._extensions[".ts"] = loader.Module._extensions[".js"];
  const envFiles = program.envFiles.filter(
    ({ isOptional, path }) => !isOptional || fs().existsSync(path),
  );
  addVariables(Object.assign({}, ...envFiles.map(({ path }) => variablesIn(path))));
  for (const specifier of program.required) require(specifier);
  const main = (): unknown => loader.runMain(program.file, program.source);
  const importFirst = async (): Promise<unknown> => {
    for (const specifier of program.imported)
      await loader.es.import(specifier, join(program.cwd, "noop.js"));
    return main();
  };
  const evaluation = program.imported.length > 0 ? importFirst() : main();
  if (!(evaluation instanceof Promise)) return;
  const state = process.local(exitState);
  state.isEvaluating = true;
  evaluation.then(
    () => Object.assign(state, { isEvaluating: false }),
    (thrown) => onUncaught(process, thrown),
  );
}

function tablesOf(simulation: Simulation): Map<string, unknown> {
  const own = tables.get(simulation) ?? new Map<string, unknown>();
  tables.set(simulation, own);
  return own;
}

function loaderSlot(): { loader?: Loader } {
  return {};
}

function createLoader(process: SimProcess, program: Program, disk: NodeDisk): Loader {
  const changes = new Changes(process);
  const instances = new Map<string, unknown>();
  const builtin = (name: string): unknown => {
    if (!instances.has(name))
      instances.set(name, substitutes[name]?.() ?? builtinCopy(name, builtin));
    return instances.get(name);
  };
  const fs = (): typeof Fs => builtin("fs") as typeof Fs;
  const substitutes: Substitutes = {
    ...refusedModules(process),
    ...disk.substitutes(process),
    "node:sqlite": () => nodeSqlite(process, fs),
    process: () => process.local(processObject),
    console: () => process.local(consoleObject),
    worker_threads: () =>
      Object.assign(
        builtinCopy("worker_threads", builtin) as object,
        threadsModule(process, (thread, own) =>
          runProgram(thread, { ...program, envFiles: [], ...own }, disk),
        ),
      ),
    module: () =>
      Object.assign(loader.Module, {
        syncBuiltinESMExports: () => loader.es.syncBuiltins(),
        register(
          hooks: unknown,
          ...options: { data?: { addHookMessagePort?: MessagePort } }[]
        ): void {
          // A tracer can wait until import-in-the-middle has acknowledged each hook.
          const port = options.at(-1)?.data?.addHookMessagePort;
          port?.on("message", () => port.postMessage("ack")).unref();
          if (REDUNDANT_MODULES.test(String(hooks)) || TRACING_HOOKS.test(String(hooks))) return;
          process.refuse(
            `the module hooks ${hooks}`,
            "Build the program before the run, or use --on local.",
          );
        },
      }),
  };
  const loader: Loader = new Loader({
    project: program.project,
    provided(specifier, parent) {
      if (isBuiltin(specifier)) {
        const bare = specifier.replace("node:", "");
        return builtin(isBuiltin(bare) ? bare : specifier);
      }
      if (specifier !== ASSERT_MODULE) return REGISTRATIONS.test(specifier) ? {} : undefined;
      if (parent !== "") onAssertImported(parent);
      return assertions;
    },
    readOwnFile: (file) => attempt(() => fs().readFileSync(file, "utf8")),
    loadAddon: (file) =>
      isSqliteAddon(file) ? betterSqliteAddon(process, fs, file) : loadAddon(process, disk, file),
    cwd: () => process.cwd,
    packageFolders: () => process.env.NODE_PATH?.split(delimiter) ?? [],
    onEvaluate: () => changes.attend(),
    tables: tablesOf(process.simulation),
    importing: process.importing,
  });
  process.local(loaderSlot).loader = loader;
  return loader;
}

export const PROGRAM_PATCHES: readonly Patch[] = [
  patchFunction(process, "dlopen", (process, [module, file]) => {
    const { loader } = process.local(loaderSlot);
    if (loader) loader.Module._extensions[".node"]?.(module, file);
    else process.refuse(`the native addon ${file}`, ADDON_HINT, "optional");
  }),
  patchValue(
    globalThis,
    IMPORT_FROM,
    (process) =>
      (...file: number[]) =>
      (specifier: unknown) =>
        process.local(loaderSlot).loader?.es.import(specifier, String(Buffer.from(file))),
  ),
];
