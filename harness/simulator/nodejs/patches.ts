import { running, type SimProcess } from "./sim-process.ts";

/** Replaces a property for the duration of a run. Returns a function that restores it. */
export type Patch = () => () => void;

// biome-ignore lint/suspicious/noExplicitAny: patched functions receive whatever user code passes.
export type Callable = (this: any, ...args: any[]) => unknown;

/** The simulated version of a function. `self` is the receiver, and `original` is the function that it replaces. */
export type Simulated = (
  process: SimProcess,
  args: Parameters<Callable>,
  self: ThisParameterType<Callable>,
  original: Callable,
) => unknown;

/**
 * Replaces a function with `simulated` while a simulated process is running. For all other callers, such as the user's
 * test runner, the function behaves as before. Does nothing if this version of Node.js lacks the function.
 */
export function patchFunction(owner: object, key: PropertyKey, simulated: Simulated): Patch {
  let original: Callable | undefined;
  let patched: Callable | undefined;
  return () => {
    const found: unknown = Reflect.get(owner, key);
    if (typeof found !== "function" || found === patched) return () => {};
    // Reusing the wrapper keeps the code that V8 has optimized for it.
    if (found !== original) {
      original = found as Callable;
      patched = wrap(original, simulated);
    }
    return define(owner, key, { value: patched, writable: true });
  };
}

function wrap(original: Callable, simulated: Simulated): Callable {
  const patched: Callable = function (...args) {
    return running === null ? original.apply(this, args) : simulated(running, args, this, original);
  };
  const {
    prototype: _,
    arguments: __,
    caller: ___,
    ...own
  } = Object.getOwnPropertyDescriptors(original);
  return Object.defineProperties(patched, own);
}

/** Like {@link patchFunction}, for `new`. `simulated` calls `construct` to create the real object. */
export function patchClass(
  owner: object,
  key: string,
  simulated: (
    process: SimProcess,
    args: unknown[],
    construct: (args: unknown[]) => object,
  ) => object,
  call?: (process: SimProcess) => unknown,
): Patch {
  return () => {
    const original: unknown = Reflect.get(owner, key);
    if (typeof original !== "function") return () => {};
    const value: object = new Proxy(original, {
      construct(target, args, newTarget) {
        const construct = (given: unknown[]): object =>
          Reflect.construct(target, given, newTarget === value ? target : newTarget);
        return running === null ? construct(args) : simulated(running, args, construct);
      },
      apply: (target, self, args) =>
        running !== null && call ? call(running) : Reflect.apply(target, self, args),
    });
    return define(owner, key, { value, writable: true });
  };
}

/** Gives a property another value while a simulated process is running. */
export function patchValue(
  owner: object,
  key: PropertyKey,
  simulated: (process: SimProcess, original: unknown, self: object) => unknown,
  assign?: (process: SimProcess, value: unknown) => void,
): Patch {
  return () => {
    const getter = Object.getOwnPropertyDescriptor(owner, key)?.get;
    const isOfInstances = getter !== undefined && Object.hasOwn(owner, "constructor");
    let original: unknown = isOfInstances ? undefined : Reflect.get(owner, key);
    let isAssigned = false;
    const restore = define(owner, key, {
      get(this: object) {
        const real = isOfInstances ? getter.call(this) : original;
        return running === null ? real : simulated(running, real, this);
      },
      set(value) {
        if (running !== null) assign?.(running, value);
        else [original, isAssigned] = [value, true];
      },
    });
    return () => {
      restore();
      if (isAssigned) Reflect.set(owner, key, original);
    };
  };
}

function define(owner: object, key: PropertyKey, descriptor: PropertyDescriptor): () => void {
  const before = Object.getOwnPropertyDescriptor(owner, key);
  const enumerable = before?.enumerable ?? false;
  // A property that cannot be redefined keeps its value.
  if (!Reflect.defineProperty(owner, key, { ...descriptor, enumerable, configurable: true }))
    return () => {};
  return () => {
    if (before) Object.defineProperty(owner, key, before);
    else Reflect.deleteProperty(owner, key);
  };
}
