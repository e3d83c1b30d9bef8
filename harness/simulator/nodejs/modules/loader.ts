import { isBuiltin } from "node:module";
import { dirname, isAbsolute, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { errorCodeOf } from "../../../core/errors.ts";
import { outside } from "../sim-process.ts";
import {
  type CommonJsHost,
  type Module,
  type ModuleClass,
  moduleClass,
  requireOf,
} from "./commonjs.ts";
import { type Compiled, compiledFile, keepsRequire, sourceOf } from "./compiled-files.ts";
import { EsModules } from "./es-modules.ts";
import { attempt, type LoadKind, type Project, RELATIVE, resolved } from "./resolution.ts";

export interface LoaderOptions {
  readonly project: Project;
  /** Returns the module that replaces a specifier, or undefined. It must answer for every built-in module. */
  readonly provided: (specifier: string, parent: string) => unknown;
  /** Returns the text of a file that only the process's own disk has, or undefined. */
  readonly readOwnFile?: (file: string) => string | undefined;
  readonly loadAddon?: (file: string) => unknown;
  readonly cwd?: () => string;
  /** The folders of NODE_PATH. */
  readonly packageFolders?: () => readonly string[];
  /** Called before a file is evaluated. */
  readonly onEvaluate?: () => void;
  readonly importing?: (() => string)[];
  /** The exports of the {@link TABLES} that any process of the run has evaluated, by file. Default: nothing is shared. */
  readonly tables?: Map<string, unknown>;
}

/** Packages that only hold lookup tables. Building those takes more than half of the start of an Express service. */
const TABLES = /node_modules[\\/]mime-(db|types)[\\/]index\.js$/;

/**
 * All modules of one process, however they are imported. Files are read and compiled once and evaluated again for each
 * loader, so each start of a node gets fresh module state, and the old state can be collected.
 */
export class Loader {
  readonly Module: ModuleClass;
  readonly es: EsModules;
  readonly #options: LoaderOptions;
  readonly #host: CommonJsHost;
  readonly #ownFiles = new Set<string>();
  #mainFile: string | undefined;

  constructor(options: LoaderOptions) {
    const { cwd = () => "/", loadAddon = () => {}, provided } = options;
    this.#options = options;
    this.#host = {
      provided,
      loadAddon,
      cwd,
      mainModule: undefined,
      resolve: (specifier, parent, folders) => this.#resolve(specifier, parent, "require", folders),
      read: (file) => this.#read(file),
      evaluate: (module, source, file) => {
        const tables = TABLES.test(file) ? options.tables : undefined;
        if (tables?.has(file)) return void Object.assign(module, { exports: tables.get(file) });
        const result = this.#evaluate(module, source, file);
        tables?.set(file, module.exports);
        return result;
      },
    };
    this.Module = moduleClass(this.#host);
    this.es = new EsModules({
      resolve: (specifier, parent) => this.#resolveImport(specifier, parent),
      compile: (file) => {
        const compiled = this.#compileIfCode(file);
        return compiled?.kind === "module" ? compiled : null;
      },
      require: (file) => (isAbsolute(file) ? this.Module._load(file) : provided(file, "")),
      argumentsOf: (file, meta) => this.#moduleArguments(file, meta),
      mainFile: () => this.#mainFile,
      importing: options.importing ?? [],
    });
  }

  get mainModule(): Module | undefined {
    return this.#host.mainModule;
  }

  /** Gives a file these exports without evaluating it. */
  define(file: string, exports: unknown): void {
    this.Module._cache[file] = Object.assign(new this.Module(file), { exports, loaded: true });
  }

  /** Returns a promise if the file is an ES module. @param source runs in place of a file. */
  runMain(path: string, source?: string): undefined | Promise<unknown> {
    if (source !== undefined)
      return void Object.assign(new this.Module(path), { filename: path })._compile(source, path);
    const file = this.#resolve(path, path, "require", []);
    this.#mainFile = file;
    if (this.#compileIfCode(file)?.kind === "module") return this.es.import(file, file);
    this.Module._load(file, null, true);
    return undefined;
  }

  #resolve(specifier: string, parent: string, kind: LoadKind, folders: readonly string[]): string {
    const { packageFolders, project, readOwnFile } = this.#options;
    const find = (path: string): string => outside(() => resolved(path, parent, kind, project));
    try {
      return find(specifier);
    } catch (thrown) {
      const isPath = RELATIVE.test(specifier) || isAbsolute(specifier);
      const added = folders.filter((it) => !it.endsWith("node_modules"));
      for (const folder of isPath ? [] : [...added, ...(packageFolders?.() ?? [])]) {
        const file = attempt(() => find(resolve(this.#host.cwd(), folder, specifier)));
        if (file !== undefined) return file;
      }
      const path = resolve(dirname(parent), specifier);
      const own = (isPath ? ["", ".js", ".json", "/index.js"] : [])
        .map((ending) => path + ending)
        .find((it) => readOwnFile?.(it) !== undefined);
      if (own === undefined) throw thrown;
      this.#ownFiles.add(own);
      return own;
    }
  }

  #resolveImport(specifier: string, parent: string): readonly [string, string] {
    const named = (name: string) => [name.replace(/^(node:)?/, "node:"), ""] as const;
    if (isBuiltin(specifier)) return named(specifier);
    const isFile = /^(file:|\.{0,2}\/)/.test(specifier);
    if (!isFile && this.#options.provided(specifier, parent) !== undefined) return [specifier, ""];
    const [, path = "", query = ""] = (isFile && /^([^?#]*)(.*)$/.exec(specifier)) || [
      "",
      specifier,
    ];
    try {
      const plain = path.startsWith("file:") ? fileURLToPath(path) : path;
      const file = this.#resolve(plain, parent, "import", []);
      return isBuiltin(file) ? named(file) : [file, query];
    } catch (thrown) {
      if (errorCodeOf(thrown) !== "MODULE_NOT_FOUND") throw thrown;
      const message = `Cannot find ${isFile ? "module" : "package"} '${specifier}' imported from ${parent}`;
      throw Object.assign(new Error(message), { code: "ERR_MODULE_NOT_FOUND" });
    }
  }

  #read(file: string): string {
    const own = this.#ownFiles.has(file) ? this.#options.readOwnFile?.(file) : undefined;
    return own ?? outside(() => sourceOf(file));
  }

  #compileIfCode(file: string): Compiled | null {
    if (!isAbsolute(file) || /\.(json|node|cjs)$/.test(file)) return null;
    const source = this.#read(file);
    return outside(() => compiledFile(file, source, this.#options.project));
  }

  #evaluate(module: Module, source: string, file: string): unknown {
    const compiled = outside(() => compiledFile(file, source, this.#options.project));
    if (compiled.kind === "module") {
      module.exports = this.es.require(file, compiled);
      return undefined;
    }
    this.#options.onEvaluate?.();
    const require = requireOf(this.Module, module, this.mainModule);
    const { exports } = module;
    const importer = (specifier: unknown) => this.es.import(specifier, file);
    // The stack shows this file, but the simulator also needs to know that a module is loading.
    this.#options.importing?.push(() => "");
    try {
      return compiled.wrapper.call(
        exports,
        exports,
        require,
        module,
        file,
        dirname(file),
        importer,
      );
    } finally {
      this.#options.importing?.pop();
    }
  }

  #moduleArguments(file: string, meta: object): readonly unknown[] {
    this.#options.onEvaluate?.();
    const importer = (specifier: unknown) => this.es.import(specifier, file);
    importer.meta = meta;
    if (!outside(() => keepsRequire(file))) return [null, null, null, null, null, importer];
    const module = Object.assign(new this.Module(file), { filename: file });
    if (file === this.#mainFile) this.#host.mainModule = module;
    const require = requireOf(this.Module, module, this.mainModule);
    return [module.exports, require, module, file, dirname(file), importer];
  }
}
