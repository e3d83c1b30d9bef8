import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { type CompiledModule, isDeclaredModule } from "./compiled-files.ts";
import { type Imported, NAMESPACE } from "./module-syntax.ts";
import { TYPESCRIPT } from "./resolution.ts";

type Getter = () => unknown;
type Starred = { readonly owners: Map<string, EsModule>; readonly others: OtherModule[] };

/** What the ES modules of a process need from the rest of its loader. */
export interface EsHost {
  /** Returns a path, or the name of a built-in module, and the query of the URL. */
  resolve(specifier: string, parent: string): readonly [file: string, query: string];
  /** Null unless the file is an ES module. */
  compile(file: string): CompiledModule | null;
  /** Returns the exports of a CommonJS, JSON or built-in module. */
  require(file: string): unknown;
  /** The arguments of a module's wrapper. */
  argumentsOf(file: string, meta: object): readonly unknown[];
  readonly mainFile: () => string | undefined;
  /** The import statements that are being evaluated, innermost last. Stacks do not show them. */
  readonly importing: (() => string)[];
}

/** The ES modules of one process, linked and evaluated in the order of the language's specification. */
export class EsModules {
  readonly #host: EsHost;
  readonly #records = new Map<string, EsModule | OtherModule>();

  constructor(host: EsHost) {
    this.#host = host;
  }

  async import(specifier: unknown, parent: string): Promise<object> {
    await null;
    const record = this.#linked(...this.#host.resolve(String(specifier), parent));
    await null;
    await record.evaluate();
    return record.namespace;
  }

  /** Evaluates an ES module for `require`. */
  require(file: string, compiled: CompiledModule): unknown {
    const record = this.#linked(file, "", compiled);
    if (record.isAsync(new Set()))
      throw Object.assign(new Error(`require() cannot load ${file}, which has a top-level await`), {
        code: "ERR_REQUIRE_ASYNC_MODULE",
      });
    void record.evaluate();
    const { namespace } = record;
    if ("module.exports" in namespace) return namespace["module.exports"];
    if (!("default" in namespace) || "__esModule" in namespace) return namespace;
    const __esModule = { value: true, enumerable: true };
    return Object.create(null, { ...Object.getOwnPropertyDescriptors(namespace), __esModule });
  }

  /** Makes named imports see the current exports of built-in modules. */
  syncBuiltins(): void {
    for (const [name, record] of this.#records)
      if (record instanceof OtherModule && name.startsWith("node:")) record.refresh();
  }

  /** Loads a module and everything that it imports, and connects their bindings. Nothing is kept if that fails. */
  #linked(file: string, query: string, given?: CompiledModule): EsModule | OtherModule {
    const added = new Map<string, EsModule | OtherModule>();
    const load = (path: string, search: string, known?: CompiledModule): EsModule | OtherModule => {
      const key = path + search;
      const found = this.#records.get(key) ?? added.get(key);
      if (found) return found;
      const compiled = known ?? this.#host.compile(path);
      const record = compiled
        ? new EsModule(path, search, compiled, this.#host)
        : new OtherModule(() => this.#host.require(path));
      added.set(key, record);
      if (record instanceof EsModule)
        for (const { specifier } of record.compiled.requests)
          record.dependencies.push(load(...this.#host.resolve(specifier, path)));
      return record;
    };
    const root = load(file, query, given);
    for (const record of added.values()) if (record instanceof EsModule) record.bind();
    for (const [key, record] of added) this.#records.set(key, record);
    return root;
  }
}

class EsModule {
  readonly compiled: CompiledModule;
  readonly dependencies: (EsModule | OtherModule)[] = [];
  readonly #file: string;
  readonly #host: EsHost;
  readonly #setImports: (getters: readonly Getter[]) => void;
  readonly #body: Iterator<void> | AsyncIterator<void>;
  #getters: readonly Getter[] = [];
  #namespace: object | undefined;
  #stars: Starred | undefined;
  /** Returns the outcome of the evaluation. Set when that begins, which ends cycles. */
  #outcome: (() => undefined | Promise<unknown>) | undefined;

  constructor(file: string, query: string, compiled: CompiledModule, host: EsHost) {
    this.compiled = compiled;
    this.#file = file;
    this.#host = host;
    const meta = {
      get url() {
        return pathToFileURL(file).href + query;
      },
      filename: file,
      dirname: dirname(file),
      main: file === host.mainFile(),
      resolve(specifier: string): string {
        if (/^\.{0,2}\//.test(specifier)) return new URL(specifier, meta.url).href;
        const [found] = host.resolve(specifier, file);
        return found.startsWith("node:") ? found : pathToFileURL(found).href;
      },
    };
    const [setImports, body] = compiled.wrapper(...host.argumentsOf(file, meta)) as [
      () => void,
      (exporting: (getters: Getter[]) => void) => Iterator<void>,
    ];
    this.#setImports = setImports;
    this.#body = body((getters) => {
      this.#getters = getters;
    });
    void this.#body.next();
  }

  bind(): void {
    this.#setImports([...this.compiled.imports.values()].map((it) => this.#import(it)));
  }

  #import({ name, request }: Imported): Getter {
    const from = this.dependencies[request] as EsModule | OtherModule;
    if (name === NAMESPACE) return () => from.namespace;
    const isTyped = TYPESCRIPT.test(this.#file);
    if (
      name === "default" &&
      from instanceof OtherModule &&
      isTyped &&
      !isDeclaredModule(this.#file)
    )
      return from.compiledDefault();
    const getter = from.getter(name);
    // Without the types, nothing shows that a name in TypeScript is only a type.
    if (getter !== undefined || isTyped) return getter ?? (() => undefined);
    const { specifier, offset = 0 } = this.compiled.requests[request] ?? {};
    throw new SyntaxError(
      `${this.compiled.placeOf(offset)}: The requested module '${specifier}' does not provide an export named '${name}'`,
    );
  }

  getter(name: string): Getter | undefined {
    const own = this.compiled.exports.get(name);
    if (own !== undefined) return typeof own === "number" ? this.#getters[own] : this.#import(own);
    const { others, owners } = this.#starred();
    if (owners.has(name) || name === "default" || others.length === 0)
      return owners.get(name)?.getter(name);
    // The names of a CommonJS module are not known before it has run.
    const candidates = others.map((it) => it.getter(name));
    return () => candidates.find((it) => it() !== undefined)?.();
  }

  /** Everything that `export *` reaches: the ES module that has each name, and the modules of other kinds. */
  #starred(): Starred {
    if (this.#stars) return this.#stars;
    const stars: Starred = { owners: new Map(), others: [] };
    const reached = new Set<EsModule | OtherModule>([this]);
    for (const module of reached) {
      if (module instanceof OtherModule) stars.others.push(module);
      else {
        for (const name of module.compiled.exports.keys())
          if (!stars.owners.has(name) && (name !== "default" || module === this))
            stars.owners.set(name, module);
        for (const request of module.compiled.stars)
          reached.add(module.dependencies[request] as EsModule);
      }
    }
    this.#stars = stars;
    return stars;
  }

  get namespace(): object {
    if (this.#namespace) return this.#namespace;
    const { others, owners } = this.#starred();
    const names = others.flatMap((it) => [...it.names()]).filter((it) => it !== "default");
    this.#namespace = namespaceOf(new Set([...owners.keys(), ...names]), (name) =>
      this.getter(name),
    );
    return this.#namespace;
  }

  isAsync(seen: Set<EsModule>): boolean {
    if (seen.has(this)) return false;
    seen.add(this);
    return this.compiled.hasTopLevelAwait || this.dependencies.some((it) => it.isAsync(seen));
  }

  /** Returns a promise only if the module has to wait for a top-level `await`. */
  evaluate(): undefined | Promise<unknown> {
    if (this.#outcome) return this.#outcome();
    this.#outcome = () => undefined;
    const { importing } = this.#host;
    let request = 0;
    importing.push(() => this.compiled.placeOf(this.compiled.requests[request]?.offset ?? 0));
    try {
      const waits: Promise<unknown>[] = [];
      for (; request < this.dependencies.length; request++) {
        const wait = this.dependencies[request]?.evaluate();
        if (wait) waits.push(wait);
      }
      const step =
        waits.length === 0 ? this.#body.next() : Promise.all(waits).then(() => this.#body.next());
      if (waits.length === 0 && !this.compiled.hasTopLevelAwait) return undefined;
      const pending = (step as Promise<unknown>).then(() => {
        this.#outcome = () => undefined;
      });
      this.#outcome = () => pending;
      return pending;
    } catch (thrown) {
      this.#outcome = () => {
        throw thrown;
      };
      throw thrown;
    } finally {
      importing.pop();
    }
  }
}

/** A CommonJS, JSON or built-in module as ES modules see it: its named exports are copied once, after it has run. */
class OtherModule {
  readonly #load: () => unknown;
  readonly #cells = new Map<string, { value: unknown }>();
  #exports: { readonly value: unknown } | undefined;
  #namespace: object | undefined;

  constructor(load: () => unknown) {
    this.#load = load;
  }

  getter(name: string): Getter {
    const cell = this.#cells.get(name) ?? { value: this.#read(name) };
    this.#cells.set(name, cell);
    return () => cell.value;
  }

  /** The default export as TypeScript sees it, which for a compiled ES module is not the whole module. */
  compiledDefault(): Getter {
    return () =>
      this.#read("__esModule") ? Object(this.#exports?.value).default : this.#exports?.value;
  }

  #read(name: string): unknown {
    return name === "default" ? this.#exports?.value : Object(this.#exports?.value)[name];
  }

  names(): ReadonlySet<string> {
    return new Set(["default", ...Object.keys(Object(this.#exports?.value))]);
  }

  get namespace(): object {
    // Reading every export at once would run deprecated getters.
    this.#namespace ??= namespaceOf(this.names(), (name) => () => this.getter(name)());
    return this.#namespace;
  }

  isAsync(): boolean {
    return false;
  }

  evaluate(): undefined {
    if (this.#exports) return;
    this.#exports = { value: this.#load() };
    this.refresh();
  }

  refresh(): void {
    for (const [name, cell] of this.#cells) cell.value = this.#read(name);
  }
}

function namespaceOf(
  names: Iterable<string>,
  getterOf: (name: string) => Getter | undefined,
): object {
  const namespace = Object.create(null, { [Symbol.toStringTag]: { value: "Module" } });
  for (const name of [...names].sort())
    Reflect.defineProperty(namespace, name, { get: getterOf(name) as Getter, enumerable: true });
  return namespace;
}
