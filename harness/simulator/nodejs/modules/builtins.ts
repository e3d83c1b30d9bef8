import { createRequire } from "node:module";
import { watchModule } from "../shared-objects.ts";
import { outside } from "../sim-process.ts";

const realRequire = createRequire(import.meta.url);

/** Members of a built-in module that are modules themselves. */
const SUBMODULES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  dns: { promises: "dns/promises" },
  timers: { promises: "timers/promises" },
  path: { posix: "path" },
};

/**
 * One process's copy of the exports of a built-in module, so that replacing a function affects no other process.
 * @param name has the prefix `node:` only if it needs it.
 */
export function builtinCopy(name: string, builtin: (name: string) => unknown): unknown {
  const real: object = outside(() => realRequire(name));
  outside(() => watchModule(real));
  if (typeof real === "function") return real;
  const descriptors: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(real);
  for (const key in descriptors) {
    const submodule = SUBMODULES[name]?.[key];
    const { get, enumerable = true } = descriptors[key] as PropertyDescriptor;
    // The simulator's own setter of `globalAgent` is specific to the process already.
    if (submodule === undefined && (get === undefined || key === "globalAgent")) continue;
    descriptors[key] = {
      enumerable,
      configurable: true,
      get: () => (submodule ? builtin(submodule) : Reflect.get(real, key)),
      set(value) {
        Object.defineProperty(this, key, { value, writable: true });
      },
    };
  }
  return Object.create(Object.getPrototypeOf(real), descriptors);
}
