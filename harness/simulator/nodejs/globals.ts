import { AsyncLocalStorage } from "node:async_hooks";
import { createDispatcher, DISPATCHER } from "./fetch.ts";
import { type Patch, patchClass, patchFunction, patchValue } from "./patches.ts";
import { consoleObject, processObject } from "./process-object.ts";
import { forAllProcesses } from "./shared-objects.ts";
import { outside, type SimProcess } from "./sim-process.ts";

const realGlobal = globalThis;

/** The names that have an accessor on the real global object in this run, with the functions that remove them. */
const redirected = new Map<string, () => void>();

/** The globals that a process has set. */
function ownGlobals(): Record<PropertyKey, unknown> {
  return Object.create(null);
}

/** Makes the bare name `key` mean the running process's own global, if it has one. */
function redirect(key: PropertyKey, initial?: (process: SimProcess) => unknown): void {
  if (typeof key !== "string" || redirected.has(key)) return;
  const patch = patchValue(
    realGlobal,
    key,
    (process, original) => {
      const own = process.local(ownGlobals);
      return key in own ? own[key] : (initial?.(process) ?? original);
    },
    (process, value) => {
      process.local(ownGlobals)[key] = value;
    },
  );
  redirected.set(key, forAllProcesses(realGlobal, key, patch));
}

/** The `globalThis` of a process. Reads fall back to the real global object, and writes never reach it. */
function globalObject(process: SimProcess): object {
  return new Proxy(process.local(ownGlobals), {
    get(own, key) {
      if (key in own) return own[key];
      if (key === DISPATCHER) return process.local(createDispatcher);
      return Reflect.get(realGlobal, key);
    },
    set(own, key, value) {
      redirect(key);
      return Reflect.set(own, key, value);
    },
    defineProperty(own, key, descriptor) {
      redirect(key);
      return Reflect.defineProperty(own, key, descriptor);
    },
    has: (own, key) =>
      key in own || (key in realGlobal && Reflect.get(realGlobal, key) !== undefined),
    ownKeys: (own) => [...new Set([...Reflect.ownKeys(realGlobal), ...Reflect.ownKeys(own)])],
    getOwnPropertyDescriptor(own, key) {
      if (key in own) return Reflect.getOwnPropertyDescriptor(own, key);
      const real = Reflect.getOwnPropertyDescriptor(realGlobal, key);
      return real && { ...real, configurable: true };
    },
    getPrototypeOf: () => Object.getPrototypeOf(realGlobal),
  });
}

/** A test runner's console uses timers and I/O of its own. */
function unsimulated(real: Console): Console {
  return new Proxy(real, {
    get(target, key) {
      const value: unknown = Reflect.get(target, key);
      if (typeof value !== "function" || key === "Console") return value;
      return (...args: unknown[]) => outside(() => value.apply(target, args));
    },
  });
}

const separateGlobals: Patch = () => {
  for (const name of ["globalThis", "global"]) redirect(name, (owner) => owner.local(globalObject));
  // Clients are part of the user's test, so they keep its environment and its console object.
  const testConsole = unsimulated(console);
  redirect("process", (owner) => (owner.isClient ? undefined : owner.local(processObject)));
  redirect("console", (owner) => (owner.isClient ? testConsole : owner.local(consoleObject)));
  return () => {
    for (const restore of redirected.values()) restore();
    redirected.clear();
  };
};

/** Objects that stay reachable until the process exits, so that the garbage collector cannot affect it. */
function retained(): unknown[] {
  return [];
}

/** Before Node.js 24, a storage slows down every promise until it is disabled, and is never collected. */
function storagesOf(process: SimProcess): Set<AsyncLocalStorage<unknown>> {
  const storages = new Set<AsyncLocalStorage<unknown>>();
  process.onExit(() => {
    for (const storage of storages) storage.disable();
  });
  return storages;
}

export const GLOBAL_PATCHES: readonly Patch[] = [
  patchClass(realGlobal, "WeakRef", (process, args, construct) => {
    process.local(retained).push(args[0]);
    return construct(args);
  }),
  patchFunction(AbortSignal, "any", (process, args, self, original) => {
    const signal = original.apply(self, args);
    process.local(retained).push(signal, args);
    return signal;
  }),
  patchFunction(FinalizationRegistry.prototype, "register", () => undefined),
  ...["run", "enterWith"].map((name) =>
    patchFunction(AsyncLocalStorage.prototype, name, (process, args, self, original) => {
      if (!process.isClient) process.local(storagesOf).add(self);
      return original.apply(self, args);
    }),
  ),
  separateGlobals,
];
