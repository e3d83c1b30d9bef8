/**
 * All processes share one JavaScript realm, and with it the built-in classes and their prototypes. A process may change
 * them, as tracers and polyfills do. Its changes are applied when it starts to run, and undone when it stops.
 */
import { EventEmitter } from "node:events";
import net from "node:net";
import stream from "node:stream";
import { inspect, types } from "node:util";
import { type Patch, patchFunction } from "./patches.ts";
import { interruptions, outside, type SimProcess, type Simulation } from "./sim-process.ts";

type Descriptor = PropertyDescriptor | undefined;

/** The properties of an object when no process's changes are applied. */
interface Baseline {
  readonly descriptors: Map<PropertyKey, Descriptor>;
  /** The data properties, which an assignment can change, and their values. */
  readonly keys: readonly PropertyKey[];
  readonly values: readonly unknown[];
  readonly enumerableCount: number;
}

/**
 * Only a comparison of all shared objects reveals an assignment, and that takes longer than most events. It follows a
 * process's first events, each event that loads a module, and then ever fewer. Once it has found a change that several
 * processes could have made, which they then all keep, it follows every event.
 */
const COMPARED_EVENTS = 16;
/** The defaults of Node.js. */
const STACK_TRACE_LIMIT = 10;
const NODE_STACK_FORMAT = "ErrorPrepareStackTrace";

const realGlobal = globalThis;
const { defineProperty, deleteProperty, getOwnPropertyDescriptor, getPrototypeOf, ownKeys } =
  Reflect;
const { keys: enumerableKeys, is } = Object;

const GLOBALS =
  `Object Function Array String Number Boolean BigInt Symbol Error Promise RegExp Date Map Set WeakMap JSON Math
  Reflect Uint8Array ArrayBuffer Buffer URL URLSearchParams Headers Request Response AbortController AbortSignal
  EventTarget TextEncoder TextDecoder performance crypto Intl`.split(/\s+/);

/** Settings that Node.js keeps in private variables. */
const SETTINGS: Readonly<
  Record<PropertyKey, readonly [get: () => unknown, set: (value: never) => unknown]>
> = {
  listeners: [
    () => EventEmitter.defaultMaxListeners,
    (value) => EventEmitter.setMaxListeners(value),
  ],
  bytes: [
    () => stream.getDefaultHighWaterMark(false),
    (value) => stream.setDefaultHighWaterMark(false, value),
  ],
  objects: [
    () => stream.getDefaultHighWaterMark(true),
    (value) => stream.setDefaultHighWaterMark(true, value),
  ],
  family: [net.getDefaultAutoSelectFamily, net.setDefaultAutoSelectFamily],
};
/** Shows those settings as the data properties of an object. */
const settings = new Proxy(SETTINGS, {
  get: (_, key) => SETTINGS[key]?.[0](),
  getOwnPropertyDescriptor: (_, key) => ({
    value: SETTINGS[key]?.[0](),
    writable: true,
    configurable: true,
  }),
  defineProperty(_, key, { value }) {
    SETTINGS[key]?.[1](value as never);
    return true;
  },
});

const baselines = new Map<object, Baseline>();
const objectsByModule = new Map<unknown, readonly object[]>();
/** The processes that have run since the last comparison. */
const suspects = new Set<Changes>();
const runs = new WeakMap<Simulation, { comparesAlways: boolean }>();
let applied: Changes | null = null;
let comparedAtInterruption = -1;

/** What one process has changed in the shared objects. */
export class Changes {
  readonly descriptors = new Map<object, Map<PropertyKey, Descriptor>>();
  readonly run: { comparesAlways: boolean };
  #eventCount = 0;
  #isCompared = true;

  /** Call this while `process` is running. */
  constructor(process: SimProcess) {
    const isFirst = !runs.has(process.simulation);
    this.run = runs.get(process.simulation) ?? { comparesAlways: false };
    runs.set(process.simulation, this.run);
    if (isFirst) {
      compare();
      if (baselines.size === 0) watchLanguage();
    }
    this.#resetStackSettings();
    process.changes = this;
    process.onExit(() => {
      this.#isCompared = true;
      if (applied !== this && suspects.has(this)) unchanged(compare);
    });
    this.apply();
  }

  /**
   * Test runners change these settings, and so does Babel when a configuration file is not in its cache. A program
   * that prints or sends a stack would then not repeat.
   */
  #resetStackSettings(): void {
    const reset = (key: string, value: unknown): void =>
      this.record(Error, key, { ...getOwnPropertyDescriptor(Error, key), value });
    const format = Error.prepareStackTrace?.name;
    if (Error.stackTraceLimit !== STACK_TRACE_LIMIT) reset("stackTraceLimit", STACK_TRACE_LIMIT);
    if (format !== undefined && format !== NODE_STACK_FORMAT) reset("prepareStackTrace", undefined);
  }

  apply(): void {
    const count = ++this.#eventCount;
    this.#isCompared =
      count <= COMPARED_EVENTS || (count & (count - 1)) === 0 || this.run.comparesAlways;
    if (this.#isCompared) this.#compareOthers();
    suspects.add(this);
    this.swapIn();
  }

  undo(): void {
    this.swapOut();
    if (this.#isCompared) compare();
  }

  /** Makes sure that what happens in the rest of this event is attributed to this process alone. */
  attend(): void {
    if (this.#isCompared) return;
    this.#isCompared = true;
    unchanged(() => this.#compareOthers());
  }

  #compareOthers(): void {
    const hasOthers = suspects.size > Number(suspects.has(this));
    if (hasOthers || comparedAtInterruption !== interruptions) compare();
  }

  record(target: object, key: PropertyKey, descriptor: Descriptor): void {
    this.descriptors.set(target, (this.descriptors.get(target) ?? new Map()).set(key, descriptor));
  }

  swapIn(): void {
    applied = this;
    for (const [target, own] of this.descriptors)
      for (const [key, descriptor] of own) put(target, key, descriptor);
  }

  swapOut(): void {
    applied = null;
    for (const [target, own] of this.descriptors)
      for (const key of own.keys()) {
        own.set(key, getOwnPropertyDescriptor(target, key));
        put(target, key, baselines.get(target)?.descriptors.get(key));
      }
  }
}

function put(target: object, key: PropertyKey, descriptor: Descriptor): void {
  if (descriptor) defineProperty(target, key, descriptor);
  else deleteProperty(target, key);
}

/** Runs `work` while no process's changes are applied. */
function unchanged<T>(work: () => T): T {
  const changes = applied;
  changes?.swapOut();
  try {
    return work();
  } finally {
    changes?.swapIn();
    if (changes) suspects.add(changes);
  }
}

/** Runs `work`, whose change to a property is meant for all processes. */
export function forAllProcesses<T>(target: object, key: PropertyKey, work: () => T): T {
  if (!baselines.has(target)) return work();
  const changes = applied;
  return unchanged(() => {
    compare([target]);
    changes?.descriptors.get(target)?.delete(key);
    const result = outside(work);
    baselines.set(target, baselineOf(target));
    return result;
  });
}

/** Gives each change to the suspects, and undoes it. Without suspects, it came from outside the simulation and stays. */
function compare(only?: readonly object[]): void {
  outside(() => {
    for (const target of only ?? baselines.keys()) {
      const baseline = baselines.get(target) as Baseline;
      if (matches(target, baseline)) continue;
      if (suspects.size > 0) takeChanges(target, baseline);
      baselines.set(target, baselineOf(target));
    }
  });
  if (only) return;
  suspects.clear();
  comparedAtInterruption = interruptions;
}

function matches(target: object, { enumerableCount, keys, values }: Baseline): boolean {
  for (let at = 0; at < keys.length; at++)
    if (!is((target as Record<PropertyKey, unknown>)[keys[at] as PropertyKey], values[at]))
      return false;
  return enumerableKeys(target).length === enumerableCount;
}

function takeChanges(target: object, { descriptors }: Baseline): void {
  for (const key of new Set([...descriptors.keys(), ...ownKeys(target)])) {
    const [before, now] = [descriptors.get(key), getOwnPropertyDescriptor(target, key)];
    // Node.js replaces its lazy getters itself, and packages leave `Error.prepareStackTrace` undefined.
    if (before?.get || (is(before?.value, now?.value) && !now?.get)) continue;
    for (const changes of suspects) {
      changes.record(target, key, now);
      changes.run.comparesAlways ||= suspects.size > 1;
    }
    put(target, key, before);
  }
}

function baselineOf(target: object): Baseline {
  const descriptors = new Map(
    ownKeys(target).map((key) => [key, getOwnPropertyDescriptor(target, key)]),
  );
  const keys = [...descriptors.keys()].filter((key) => descriptors.get(key)?.writable);
  const values = keys.map((key) => descriptors.get(key)?.value);
  return { descriptors, keys, values, enumerableCount: enumerableKeys(target).length };
}

function watchLanguage(): void {
  const { features, release, versions } = process;
  const named = GLOBALS.map((name) => Reflect.get(realGlobal, name));
  const others = [realGlobal, features, release, versions, inspect.defaultOptions, types, settings];
  watch([
    ...[...named, EventEmitter, stream.Duplex, stream.Writable].flatMap(withPrototypes),
    ...others,
  ]);
}

/** Watches the classes of a built-in module, and the module itself if it is a function. */
export function watchModule(exports: object): void {
  let objects = objectsByModule.get(exports);
  if (objects === undefined) {
    const members = Object.entries(Object.getOwnPropertyDescriptors(exports));
    const classes = members.filter(([name, { value }]) => /^[A-Z]/.test(name) && value?.prototype);
    const own = typeof exports === "function" ? [exports] : [];
    objects = [...new Set([...own, ...classes.map(([, it]) => it.value)].flatMap(withPrototypes))];
    objectsByModule.set(exports, objects);
  }
  watch(objects);
}

function watch(objects: readonly object[]): void {
  for (const target of objects)
    if (!baselines.has(target)) baselines.set(target, baselineOf(target));
}

function withPrototypes(value: { prototype?: object } | undefined): readonly object[] {
  const chain = (it: object | null | undefined): object[] =>
    it ? [it, ...chain(getPrototypeOf(it))] : [];
  return value ? [value, ...chain(value.prototype ?? getPrototypeOf(value))] : [];
}

/** A property must stay configurable, or it could not be undone. */
function undoable(
  process: SimProcess,
  target: object,
  key: PropertyKey,
  descriptor: PropertyDescriptor,
) {
  if (process.changes === null) return descriptor;
  process.changes.record(target, key, undefined);
  const isFixed = getOwnPropertyDescriptor(target, key)?.configurable === false;
  return isFixed ? descriptor : { ...descriptor, configurable: true };
}

export const SHARED_OBJECT_PATCHES: readonly Patch[] = [
  ...[Object, Reflect].map((owner) =>
    patchFunction(owner, "defineProperty", (process, [target, key, descriptor], _, original) =>
      original(
        target,
        key,
        baselines.has(target) ? undoable(process, target, key, descriptor) : descriptor,
      ),
    ),
  ),
  patchFunction(Object, "defineProperties", (_, [target, descriptors], __, original) => {
    if (!baselines.has(target)) return original(target, descriptors);
    for (const key of ownKeys(descriptors)) Object.defineProperty(target, key, descriptors[key]);
    return target;
  }),
  // This could not be undone, and would break the other processes.
  ...["freeze", "seal", "preventExtensions"].map((name) =>
    patchFunction(Object, name, (_, [target], __, original) =>
      baselines.has(target) ? target : original(target),
    ),
  ),
  () => () => {
    compare();
    baselines.clear();
  },
];
