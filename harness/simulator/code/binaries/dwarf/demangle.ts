import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

/** The crates cpp_demangle and rustc-demangle, as wasm-bindgen exports them. */
interface Demangler {
  readonly memory: { readonly buffer: ArrayBuffer };
  demangle_any(address: number, size: number): [address: number, size: number];
  __wbindgen_malloc(size: number, alignment: number): number;
  __wbindgen_free(address: number, size: number, alignment: number): void;
}

declare const WebAssembly: {
  readonly Module: new (bytes: Buffer) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: Demangler };
};

let loaded: Demangler | null = null;

/** Demangles a symbol of C++ or Rust, and removes suffixes such as `.cold` and `.llvm.123`. */
export function demangle(symbol: string): string {
  const name = symbol.replace(
    /(\.(cold|part|isra|constprop|lto_priv|localalias|llvm|__uniq|\d+))+$|@.*/,
    "",
  );
  if (!/^_[ZR]/.test(name)) return name;
  loaded ??= load();
  try {
    const size = Buffer.byteLength(name);
    const input = loaded.__wbindgen_malloc(size, 1);
    Buffer.from(loaded.memory.buffer, input, size).write(name);
    const output = loaded.demangle_any(input, size);
    const text = Buffer.from(loaded.memory.buffer, ...output).toString();
    loaded.__wbindgen_free(...output, 1);
    return text;
  } catch {
    // A panic leaves the instance unusable.
    loaded = null;
    return name;
  }
}

/** Removes types from a demangled name: `int Store<int>::get(int) const` and `<Store<T> as Map>::get` become `Store::get`. */
export function shortNameOf(demangled: string): string {
  const name = demangled.replace(/\(anonymous namespace\)::|\[abi:\w+\]| -> /g, "");
  const tokens =
    name.match(/\boperator(\(\)|[-+*/%^&|~!=<>]+ ?| [\w ]+)|[<>()]|\w+|[^\w<>()]+/g) ?? [];
  let [short, depth] = ["", 0];
  // In Rust, a leading bracket encloses the type that the method belongs to.
  for (const token of name.startsWith("<") ? tokens.slice(1) : tokens) {
    if (token === "<" || token === "(") depth++;
    else if (token === ">" || token === ")") {
      if (depth > 0) depth--;
      else short = short.replace(/ as .*/, "");
    } else if (depth === 0) short += token;
  }
  const path = short
    .replace(/ (const|volatile|&&?)(?=$|::| &)/g, "")
    .replace(/::(?=::|$)/g, "")
    .trim();
  return /(\S*\boperator .*|\S+)$/.exec(path)?.[0] ?? demangled;
}

/** The package's own entry needs a bundler. */
function load(): Demangler {
  const require = createRequire(import.meta.url);
  const module = new WebAssembly.Module(
    readFileSync(require.resolve("gecko-profiler-demangle/index_bg.wasm")),
  );
  return new WebAssembly.Instance(module, {
    "./index_bg.js": { __wbindgen_init_externref_table: () => {} },
  }).exports;
}
