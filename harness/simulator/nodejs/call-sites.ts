import { createHook, executionAsyncResource } from "node:async_hooks";
import { promiseHooks } from "node:v8";
import type { World } from "../engine/world.ts";
import { running } from "./sim-process.ts";
import { captureStack, type Place, placesOf } from "./stacks.ts";

/** The resources whose callbacks continue the code that created them. Others, such as an HTTP parser, serve many requests. */
const CONTINUATIONS = /^(TickObject|Microtask|Simulated)/;
const MAX_OWN_PLACES = 4;
/** For each package. */
const MAX_PACKAGE_PLACES = 8;
const MAX_ANCESTORS = 50;
/** A run that creates more promises than this is heavy. */
const PROMISE_BUDGET = { atStart: 10_000, perEvent: 10 } as const;

/** A point in a program's execution, and what led to it. */
export interface Context {
  /** Null for clients and third-party servers, and where no code of the program runs. */
  readonly stack: Error | null;
  readonly parent: Context | null;
  /** The id of the trace event on whose behalf the code runs: a message, or a client's operation. */
  readonly request: number | null;
  /** Set in the callbacks of a socket: where the socket was opened. */
  readonly socket: Context | null;
  /** The number of the simulator's event. */
  readonly event: number;
  /** Identifies this point in another run of the same plan. */
  readonly moment: string;
}

const NOWHERE: Context = {
  stack: null,
  parent: null,
  request: null,
  socket: null,
  event: 0,
  moment: "",
};

/**
 * Follows the code of simulated programs across `await`, ticks and timers, as long stack traces do. That makes a run
 * several times slower, so only a second run of a failing plan uses it.
 */
export class CallSites {
  /** Called for each promise that a program settles, with the place where it was created. */
  onSettled = (_: Context): void => {};
  /** The context of the latest callback. An uncaught exception has left that callback by the time it is handled. */
  latest = NOWHERE;
  readonly #contexts = new WeakMap<object, Context>();
  readonly #places = new WeakMap<Context, readonly Place[]>();
  readonly #world: World;
  readonly #onMoment: (moment: string) => void;
  /** Applies to resources without a context, until the end of the event. */
  #ofEvent = NOWHERE;
  #countInEvent = 0;
  #promiseCount = 0;
  /** In a heavy run, promises get no stacks. The stack of each call still has the functions that await it. */
  #isHeavy = false;

  constructor(world: World, onMoment: (moment: string) => void) {
    this.#world = world;
    this.#onMoment = onMoment;
    world.listen(() => {
      this.#ofEvent = NOWHERE;
      this.#countInEvent = 0;
    });
  }

  /** Returns a function that stops following. */
  start(): () => void {
    const hook = createHook({
      init: (_id, type, _trigger, resource) => {
        if (running === null) return;
        if (type === "PROMISE") this.#contexts.set(resource, this.#ofPromise());
        else if (CONTINUATIONS.test(type)) this.#contexts.set(resource, this.here());
      },
      before: () => {
        this.latest = this.of();
      },
    }).enable();
    const stop = promiseHooks.onSettled((promise) => {
      const context = this.#contexts.get(promise);
      if (context?.stack) this.onSettled(context);
    });
    return () => {
      hook.disable();
      stop();
    };
  }

  /** The context in which a promise or a timer was created. Default: that of the running callback. */
  of(resource: object = executionAsyncResource()): Context {
    return this.#contexts.get(resource) ?? this.#ofEvent;
  }

  /** The current stack, in the context of the running callback. */
  here(): Context {
    const parent = this.of();
    if (!running?.isProgram) return parent;
    const event = this.#world.eventCount;
    const moment = `${event}.${this.#countInEvent++}`;
    this.#onMoment(moment);
    const { request, socket } = parent;
    return { stack: captureStack(), parent, request, socket, event, moment };
  }

  #ofPromise(): Context {
    const { atStart, perEvent } = PROMISE_BUDGET;
    if (running?.isProgram)
      this.#isHeavy ||= ++this.#promiseCount > atStart + perEvent * this.#world.eventCount;
    if (!this.#isHeavy) return this.here();
    // Without the stacks in between, an earlier stack would be mistaken for the caller.
    const context = this.of();
    return context.parent === null ? context : { ...context, stack: null, parent: null };
  }

  /** Makes the rest of the running callback, and all that it starts, continue `parent`. */
  enter(parent: Context | null, request: number | null, socket: Context | null): void {
    const known = this.#isHeavy ? null : parent;
    this.latest = this.#ofEvent = { ...NOWHERE, parent: known, request, socket };
    this.#contexts.set(executionAsyncResource(), this.#ofEvent);
  }

  /** The places that led to `context`, innermost first, back to the latest stack that has the user's own code. */
  placesOf(context: Context): readonly Place[] {
    const unfinished: [Context, readonly Place[]][] = [];
    let places: readonly Place[] = [];
    for (let at: Context | null = context; at !== null; at = at.parent) {
      const known = this.#places.get(at);
      const own = known ?? placesOf(at.stack);
      if (known === undefined) unfinished.push([at, own]);
      else places = known;
      if (known !== undefined || own.some(isOwn)) break;
    }
    for (const [at, own] of unfinished.reverse()) {
      places = shortened([...own, ...places]);
      this.#places.set(at, places);
    }
    return places;
  }

  /** The user's lines that led to `context`, innermost first. */
  linesOf(context: Context): readonly string[] {
    return this.placesOf(context).filter(isOwn).map(keyOf);
  }

  /** The latest context in which the first of those lines was really on the stack, so that a debugger can show its variables. */
  callOf(context: Context): Context | null {
    const [line] = this.linesOf(context);
    let at: Context | null = context;
    for (let count = 0; line !== undefined && at !== null && count < MAX_ANCESTORS; count++) {
      if (placesOf(at.stack).some((it) => !it.isAwaiting && keyOf(it) === line)) return at;
      at = at.parent;
    }
    return null;
  }
}

/** Keeps the first few places of each package, and the function that the user's code called. */
function shortened(all: readonly Place[]): readonly Place[] {
  const called = all.findIndex(isOwn) - 1;
  const kept = new Map<string | undefined, Set<string>>();
  return all.filter((place, at) => {
    const keys = kept.get(place.packageName) ?? new Set();
    const hasRoom = keys.size < (isOwn(place) ? MAX_OWN_PLACES : MAX_PACKAGE_PLACES);
    const isKept = at === called || (hasRoom && !keys.has(keyOf(place)));
    if (isKept) kept.set(place.packageName, keys.add(keyOf(place)));
    return isKept;
  });
}

function isOwn({ packageName }: Place): boolean {
  return packageName === undefined;
}

export function keyOf({ file, line }: Place): string {
  return `${file}:${line}`;
}
