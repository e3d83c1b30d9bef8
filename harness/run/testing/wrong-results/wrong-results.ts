// The ways in which one method of a correct store can go wrong. They follow from the calls of a correct run, so a new
// field of a result gets its own.

import { isDeepStrictEqual } from "node:util";
import { random } from "../../../core/random.ts";
import { isJsonObject, type Json, membersOf } from "../../../core/values/json.ts";
import { copyOf, invoke, methodsOf, type Store } from "./store.ts";

/** Every third call that can go wrong does. */
const EVERY = 3;
/** The age of a stale result, and the delay of a repeated effect. */
const LAG_MS = 300;

/** Each returns undefined if it does not apply to this part of a result. */
const CHANGES: Readonly<Record<string, (part: Json) => Json | undefined>> = {
  value(part) {
    if (typeof part === "boolean") return !part;
    if (typeof part === "number") return part + 1;
    return typeof part === "string" ? `${part}0` : undefined;
  },
  type(part) {
    if (part === null) return undefined;
    return typeof part === "string" ? [part] : `(${JSON.stringify(part)})`;
  },
  fewer(part) {
    if (Array.isArray(part)) return part.length > 0 ? part.slice(1) : undefined;
    return isMap(part) ? Object.fromEntries(Object.entries(membersOf(part)).slice(1)) : undefined;
  },
  more: (part) => (Array.isArray(part) && part.length > 0 ? [part[0], ...part] : undefined),
};

/**
 * Collects the names of the wrong results that apply to each method that a run calls:
 * - `drop`, `repeat`: the effect is missing, or happens again later.
 * - `refuse`: no effect, and a result of false, 0 or null. `nothing`: the result is null. `stale`: it is out of date.
 * - `value`, `type`, `fewer` or `more`, and the place of a part of the result, such as `value .msgs.*[].0`.
 */
export function observe(store: Store): ReadonlyMap<string, ReadonlySet<string>> {
  const found = new Map<string, Set<string>>();
  for (const method of methodsOf(store))
    intercept(store, method, (call) => {
      const names = found.get(method) ?? new Set();
      found.set(method, names);
      const before = names.has("drop") ? null : structuredClone({ ...store });
      const result = call();
      if (before && !isDeepStrictEqual(before, { ...store })) names.add("drop").add("repeat");
      if (isResult(result)) {
        names.add("nothing").add("stale").add("refuse");
        for (const { part, place } of partsOf(result))
          for (const [kind, change] of Object.entries(CHANGES))
            if (change(part) !== undefined) names.add(`${kind} ${place}`.trim());
      }
      return result;
    });
  return found;
}

/** Only a method with an effect can refuse, and only one without can be stale. */
export function applicable(names: ReadonlySet<string>): readonly string[] {
  return [...names].filter((it) => it !== (names.has("drop") ? "stale" : "refuse"));
}

/** Makes a method go wrong in the named way. @returns a function to call before each request. */
export function plant(store: Store, method: string, name: string, isAlways: boolean): () => void {
  const [kind = "", place = ""] = name.split(" ");
  const later: { readonly caller: Store["caller"]; readonly call: () => unknown }[] = [];
  const copies: Store[] = [];
  const choice = random(1, name);
  let count = 0;
  const isDue = () => count++ % EVERY === 0 || isAlways;
  intercept(store, method, (call, args) => {
    const change = CHANGES[kind];
    if (change) {
      const result = call();
      const parts = isResult(result) ? partsOf(result) : [];
      const able = parts.filter((it) => it.place === place && change(it.part) !== undefined);
      if (able.length === 0 || !isDue()) return result;
      const { part, replaced } = choice.pick(able);
      return replaced(change(part) ?? null);
    }
    if (!isDue()) return call();
    if (kind === "stale") return invoke(copies[0] ?? store, method, args);
    if (kind === "drop") return invoke(copyOf(store), method, args);
    if (kind === "refuse") return refusalLike(invoke(copyOf(store), method, args));
    const result = call();
    if (kind === "repeat") later.push({ caller: store.caller, call });
    return kind === "nothing" ? null : result;
  });
  return () => {
    const { caller } = store;
    const isOld = (it?: Pick<Store, "caller">) => it && it.caller.nowMs < caller.nowMs - LAG_MS;
    if (kind === "stale") copies.push(copyOf(store));
    while (isOld(copies[1])) copies.shift();
    while (isOld(later[0])) {
      const repeated = later.shift();
      store.receiveFrom({ ...caller, ...repeated?.caller, nowMs: caller.nowMs });
      try {
        repeated?.call();
      } catch {
        // The store refused the second call.
      }
    }
    store.receiveFrom(caller);
  };
}

type Interceptor = (call: () => unknown, args: readonly unknown[]) => unknown;

/** The replacement is not enumerable, so a copy of the store is correct. */
function intercept(store: Store, method: string, around: Interceptor): void {
  const original = Reflect.get(store, method);
  const value = (...args: unknown[]) => around(() => original.apply(store, args), args);
  Object.defineProperty(store, method, { value });
}

/** Excludes error replies, and a stream, which has functions. */
function isResult(result: unknown): result is Json {
  if (result === undefined || result === null) return false;
  const members = membersOf(result as Json);
  return members.type !== "error" && !Object.values(members).some((it) => typeof it === "function");
}

function refusalLike(result: unknown): Json {
  if (typeof result === "boolean") return false;
  return typeof result === "number" ? 0 : null;
}

interface Part {
  readonly place: string;
  readonly part: Json;
  /** The whole result, with another value in this place. */
  replaced(value: Json): Json;
}

/** All items of a list, and all values of a map, have the same place. In a list, an array that starts with a number or a string is a tuple. */
function partsOf(part: Json, place = "", replaced = (it: Json) => it): readonly Part[] {
  const own = { place, part, replaced };
  if (Array.isArray(part)) {
    const isTuple = place.endsWith("[]") && typeof part[0] !== "object";
    const inner = part.flatMap((it, at) =>
      partsOf(it, isTuple ? `${place}.${at}` : `${place}[]`, (value) =>
        replaced(part.with(at, value)),
      ),
    );
    return [own, ...inner];
  }
  const inner = Object.entries(membersOf(part)).flatMap(([name, it]) =>
    partsOf(it, `${place}.${isMap(part) ? "*" : name}`, (value) =>
      replaced({ ...membersOf(part), [name]: value }),
    ),
  );
  return [own, ...inner];
}

/** The keys of all workloads have digits, and the names of fields have none. */
function isMap(part: Json): boolean {
  return isJsonObject(part) && Object.keys(part).some((name) => /\d/.test(name));
}
