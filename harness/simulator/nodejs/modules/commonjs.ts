import RealModule, { isBuiltin } from "node:module";
import { dirname, extname, join, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import type { Callable } from "../patches.ts";

/** The fields of Node.js's `module` object that the loader uses. */
export interface Module {
  id: string;
  filename: string;
  exports: unknown;
  loaded: boolean;
  parent: Module | null | undefined;
  children: Module[];
  paths: string[];
  require(specifier: string): unknown;
  load(filename: string): void;
  _compile(source: string, filename: string): unknown;
}

type Parent = Pick<Module, "filename"> & Partial<Module>;
type ResolveOptions = { readonly paths?: readonly string[] } | undefined;

/** What `require("node:module")` returns. Packages replace these members to hook into loading. */
export interface ModuleClass {
  new (id: string, parent?: Parent | null): Module;
  prototype: Module;
  _cache: Record<string, Module | undefined>;
  _extensions: Record<string, ((module: Module, filename: string) => unknown) | undefined>;
  _load(request: string, parent?: Parent | null, isMain?: boolean): unknown;
  _resolveFilename(
    request: string,
    parent?: Parent | null,
    isMain?: boolean,
    options?: ResolveOptions,
  ): string;
  _nodeModulePaths(folder: string): string[];
  createRequire(path: string | URL): (specifier: string) => unknown;
}

/** What the CommonJS loader of a process needs from the rest of its loader. */
export interface CommonJsHost {
  /** Returns the module that replaces a specifier, such as a built-in one, or undefined. */
  provided(specifier: string, parent: string): unknown;
  /** @param folders where to look for a package that is not in a node_modules folder above `parent`. */
  resolve(specifier: string, parent: string, folders: readonly string[]): string;
  read(file: string): string;
  evaluate(module: Module, source: string, file: string): unknown;
  /** Returns the exports of a native addon. */
  loadAddon(file: string): unknown;
  cwd(): string;
  mainModule: Module | undefined;
}

const lookupPaths = new Map<string, readonly string[]>();

/** Creates the `Module` class of one process. It calls its own members where Node.js does, so that hooks work. */
export function moduleClass(host: CommonJsHost): ModuleClass {
  const Module = function Module(this: Module, id = "", parent?: Module) {
    Object.assign(this, { id, path: dirname(id), exports: {}, filename: null, loaded: false });
    this.children = [];
    this.parent = parent;
    parent?.children?.push(this);
  } as unknown as ModuleClass;
  Object.assign(Module.prototype, {
    require(this: Module, specifier: string) {
      if (typeof specifier === "string" && specifier !== "")
        return Module._load(specifier, this, false);
      throw Object.assign(new TypeError('The "id" argument must be a non-empty string'), {
        code: "ERR_INVALID_ARG_TYPE",
      });
    },
    load(this: Module, filename: string) {
      this.filename = filename;
      this.paths = Module._nodeModulePaths(dirname(filename));
      const extension = extname(filename) in Module._extensions ? extname(filename) : ".js";
      Module._extensions[extension]?.(this, filename);
      this.loaded = true;
    },
    _compile(this: Module, source: string, filename: string) {
      return host.evaluate(this, source, filename);
    },
  });
  const asText = (module: Module, file: string): unknown => module._compile(host.read(file), file);
  const extensions: ModuleClass["_extensions"] = {
    ".js": asText,
    ".json": (module, file) => {
      module.exports = JSON.parse(host.read(file));
    },
    ".node": (module, file) => {
      module.exports = host.loadAddon(file);
    },
  };
  return Object.assign(Module, loadingFunctions(Module, host), {
    Module,
    _cache: Object.create(null),
    _pathCache: Object.create(null),
    _extensions: Object.assign(Object.create(null), extensions),
    _initPaths() {},
    _nodeModulePaths: (folder: string) => [...lookupPathsOf(folder)],
    _resolveLookupPaths: (_: string, parent?: Parent) => parent?.paths ?? [],
    createRequire(path: string | URL) {
      const given = String(path).startsWith("file:") ? fileURLToPath(path) : String(path);
      const module = new Module(given);
      module.filename = given.endsWith(sep) ? join(given, "noop.js") : given;
      module.paths = Module._nodeModulePaths(dirname(module.filename));
      return requireOf(Module, module, host.mainModule);
    },
    globalPaths: [],
    builtinModules: RealModule.builtinModules,
    isBuiltin,
    wrap: RealModule.wrap,
    SourceMap: RealModule.SourceMap,
    findSourceMap() {},
    enableCompileCache: () => ({ status: 3 }),
    flushCompileCache() {},
    getCompileCacheDir() {},
  });
}

function loadingFunctions(Module: ModuleClass, host: CommonJsHost) {
  const fileOf = (parent?: Parent | null): string =>
    parent?.filename ?? join(host.cwd(), "noop.js");
  const _resolveFilename: ModuleClass["_resolveFilename"] = (request, parent, _, options) => {
    if (isBuiltin(request)) return request;
    const parents = options?.paths?.map((it) => resolve(host.cwd(), it, "noop.js"));
    for (const from of parents?.slice(0, -1) ?? [])
      try {
        return host.resolve(request, from, []);
      } catch {
        // The last path gives the error.
      }
    return host.resolve(request, parents?.at(-1) ?? fileOf(parent), parent?.paths ?? []);
  };
  const _load: ModuleClass["_load"] = (request, parent, isMain = false) => {
    const provided = host.provided(request, fileOf(parent));
    if (provided !== undefined) return provided;
    const filename = Module._resolveFilename(request, parent, isMain);
    const known = Module._cache[filename];
    if (known) return known.exports;
    if (isBuiltin(filename)) return host.provided(filename, fileOf(parent));
    const module = new Module(filename, parent);
    if (isMain) host.mainModule = Object.assign(module, { id: "." });
    Module._cache[filename] = module;
    try {
      module.load(filename);
    } finally {
      if (!module.loaded) Reflect.deleteProperty(Module._cache, filename);
    }
    return module.exports;
  };
  return { _load, _resolveFilename };
}

/** The `require` function of a module. */
export function requireOf(Module: ModuleClass, module: Module, main: Module | undefined): Callable {
  const require = (specifier: string): unknown => module.require(specifier);
  const resolve = (specifier: string, options?: ResolveOptions): string =>
    Module._resolveFilename(specifier, module, false, options);
  resolve.paths = (specifier: string) => (isBuiltin(specifier) ? null : module.paths);
  require.resolve = resolve;
  require.main = main;
  require.cache = Module._cache;
  require.extensions = Module._extensions;
  return require;
}

function lookupPathsOf(folder: string): readonly string[] {
  let paths = lookupPaths.get(folder);
  if (paths === undefined) {
    const own = folder.endsWith(`${sep}node_modules`) ? [] : [join(folder, "node_modules")];
    paths = dirname(folder) === folder ? own : [...own, ...lookupPathsOf(dirname(folder))];
    lookupPaths.set(folder, paths);
  }
  return paths;
}
