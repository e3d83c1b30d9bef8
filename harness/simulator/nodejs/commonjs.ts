import { createRequire, isBuiltin } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { compiledFile, resolved } from "./compiled-files.ts";
import type { Substitutes } from "./incarnation.ts";
import { outside } from "./sim-process.ts";

interface Module {
  readonly id: string;
  readonly filename: string;
  readonly path: string;
  exports: unknown;
  loaded: boolean;
  require?: Require;
}

type Require = (specifier: string) => unknown;

export interface ModulesOptions {
  readonly substitutes: Substitutes;
  readonly onRequire?: (specifier: string, parent: string) => void;
  readonly refuseAddon: (file: string) => void;
}

const realRequire = createRequire(import.meta.url);

/**
 * The CommonJS modules of one process. Files are read and compiled once, and evaluated again for each instance, so each
 * start of a node gets fresh module state and the old state can be collected.
 */
export class CommonJsModules {
  readonly #options: ModulesOptions;
  readonly #cache: Record<string, Module> = Object.create(null);
  readonly #substituted = new Map<string, unknown>();
  #main: Module | undefined;

  constructor(options: ModulesOptions) {
    this.#options = options;
  }

  /** Gives a file these exports without evaluating it. */
  define(filename: string, exports: unknown): void {
    this.#cache[filename] = {
      id: filename,
      filename,
      path: dirname(filename),
      exports,
      loaded: true,
    };
  }

  /** Evaluates a file, unless that has happened, and returns its exports. */
  load(filename: string, isMain = false): unknown {
    const known = this.#cache[filename];
    if (known) return known.exports;
    if (filename.endsWith(".node")) this.#options.refuseAddon(filename);
    const evaluate = outside(() => compiledFile(filename));
    const module: Module = {
      id: filename,
      filename,
      path: dirname(filename),
      exports: {},
      loaded: false,
    };
    if (isMain) this.#main = module;
    module.require = this.requireFrom(filename);
    this.#cache[filename] = module;
    try {
      evaluate.call(module.exports, module.exports, module.require, module, filename, module.path);
      module.loaded = true;
    } finally {
      if (!module.loaded) Reflect.deleteProperty(this.#cache, filename);
    }
    return module.exports;
  }

  /** The `require` function of a file. */
  requireFrom(parent: string): Require {
    const require = (specifier: string): unknown => {
      this.#options.onRequire?.(specifier, parent);
      const name = specifier.startsWith("node:") ? specifier.slice("node:".length) : specifier;
      if (name === "module" || Object.hasOwn(this.#options.substitutes, name))
        return this.#substitute(name);
      if (isBuiltin(specifier)) return outside(() => realRequire(specifier));
      return this.load(outside(() => resolved(specifier, parent)));
    };
    const resolve = (specifier: string, options?: { paths?: string[] }): string =>
      outside(() => createRequire(parent).resolve(specifier, options));
    return Object.assign(require, {
      resolve,
      cache: this.#cache,
      main: this.#main,
      extensions: {},
    });
  }

  #substitute(name: string): unknown {
    if (!this.#substituted.has(name))
      this.#substituted.set(name, this.#options.substitutes[name]?.() ?? this.#moduleModule());
    return this.#substituted.get(name);
  }

  /** The real `createRequire` would load modules that all nodes share. */
  #moduleModule(): object {
    const from = (path: string | URL): Require =>
      this.requireFrom(String(path).startsWith("file:") ? fileURLToPath(path) : String(path));
    return { ...realRequire("node:module"), createRequire: from };
  }
}
