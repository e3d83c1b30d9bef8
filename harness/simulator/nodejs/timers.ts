import { AsyncResource } from "node:async_hooks";
import timers from "node:timers";
import timerPromises from "node:timers/promises";
import { deriveSeed, drawBelow } from "../../core/random.ts";
import type { Cancel } from "../../core/time/clock.ts";
import { invalidType } from "../files/system-error.ts";
import { type Callable, type Patch, patchFunction, type Simulated } from "./patches.ts";
import type { SimProcess } from "./sim-process.ts";

const US_PER_MS = 1_000;
export const MAX_DELAY_MS = 2 ** 31 - 1;

type TimerKind = "timeout" | "interval" | "immediate";

function timerState({ seed }: SimProcess) {
  return {
    seed: deriveSeed(seed, "timers"),
    lastId: 0,
    /** Timers whose numeric id user code has requested. */
    byId: new Map<number, SimTimer>(),
  };
}

/**
 * A timeout, an interval or an immediate in virtual time, with the methods of Node.js's own. It also has the fields that
 * packages read and that the real `clearTimeout` sets, so Node.js's modules can use it in place of a real timer.
 */
export class SimTimer {
  _onTimeout: Callable | null;
  _idleTimeout: number;
  _repeat: number | null;
  readonly #process: SimProcess;
  readonly #kind: TimerKind;
  readonly #args: readonly unknown[];
  readonly #context = new AsyncResource("SimulatedTimer");
  #cancel: Cancel | null = null;
  /** Counts the starts, so that a callback that waited for its phase can tell whether it is still wanted. */
  #turn = 0;
  #isReferenced = true;
  #isClosed = false;
  #isRunning = false;
  #id = 0;

  constructor(
    process: SimProcess,
    kind: TimerKind,
    callback: Callable,
    delayMs: unknown = 1,
    args: readonly unknown[] = [],
  ) {
    if (typeof callback !== "function") throw invalidType("callback", "of type function", callback);
    const ms = Number(delayMs);
    this.#process = process;
    this.#kind = kind;
    this.#args = args;
    this._onTimeout = callback;
    this._idleTimeout = ms >= 1 && ms <= MAX_DELAY_MS ? ms : 1;
    this._repeat = kind === "interval" ? this._idleTimeout : null;
    this.refresh();
  }

  get _destroyed(): boolean {
    return this.#isClosed || (this.#cancel === null && !this.#isRunning);
  }

  set _destroyed(isDestroyed: boolean) {
    if (isDestroyed) this.close();
  }

  refresh(): this {
    if (this.#isClosed) return this;
    this.#stop();
    const process = this.#process;
    const turn = this.#turn;
    const fire = (): void => {
      if (turn === this.#turn) this.#fire();
    };
    if (this.#isReferenced) process.holds++;
    if (this.#kind === "immediate") {
      this.#cancel = () => {};
      process.loop.defer("check", fire);
    } else this.#cancel = process.at(this.#dueUs(), process.labelOf("timer", this.#kind), fire);
    return this;
  }

  close(): this {
    this.#isClosed = true;
    this.#stop();
    if (this.#id !== 0) this.#process.local(timerState).byId.delete(this.#id);
    return this;
  }

  ref(): this {
    if (!this.#isReferenced && this.#cancel !== null) this.#process.holds++;
    this.#isReferenced = true;
    return this;
  }

  unref(): this {
    if (this.#isReferenced && this.#cancel !== null) this.#process.holds--;
    this.#isReferenced = false;
    return this;
  }

  hasRef(): boolean {
    return this.#isReferenced;
  }

  [Symbol.toPrimitive](): number {
    const state = this.#process.local(timerState);
    if (this.#id === 0) this.#id = ++state.lastId;
    state.byId.set(this.#id, this);
    return this.#id;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /**
   * As in Node.js, timers have a resolution of one millisecond. Each millisecond of a process is late by an amount that
   * the seed decides. That varies the order between processes and against I/O, but not between a process's timers.
   */
  #dueUs(): number {
    const { nowUs } = this.#process.simulation.world;
    const dueMs = Math.floor(nowUs / US_PER_MS) + Math.trunc(this._idleTimeout);
    return dueMs * US_PER_MS + drawBelow(this.#process.local(timerState).seed, dueMs, US_PER_MS);
  }

  #stop(): void {
    this.#turn++;
    if (this.#cancel === null) return;
    this.#cancel();
    this.#cancel = null;
    if (this.#isReferenced) this.#process.holds--;
  }

  /** An interval starts again after its callback, so it comes after a timer that the callback set for the same time. */
  #fire(): void {
    this.#stop();
    if (!this._onTimeout) return;
    const { node, observer } = this.#process.machine;
    if (this.#kind !== "immediate")
      observer.onTimer?.(node, this.#kind, this._idleTimeout, this.#context);
    this.#isRunning = true;
    try {
      this.#context.runInAsyncScope(this._onTimeout, this, ...this.#args);
    } finally {
      this.#isRunning = false;
      if (this._repeat && this._idleTimeout !== -1) {
        this._idleTimeout = this._repeat;
        this.refresh();
      }
    }
  }
}

class SimImmediate extends SimTimer {}

// Packages recognize timers by the names of their classes.
Object.defineProperty(SimTimer, "name", { value: "Timeout" });
Object.defineProperty(SimImmediate, "name", { value: "Immediate" });

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

function wait(
  process: SimProcess,
  kind: TimerKind,
  delayMs: unknown,
  value: unknown,
  { signal, ref = true }: WaitOptions = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timer.close();
      const error = new Error("The operation was aborted", { cause: signal?.reason });
      reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
    };
    const done = (): void => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    };
    const timer = new SimTimer(process, kind, done, delayMs);
    if (!ref) timer.unref();
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort, { once: true });
  });
}

async function* ticks(
  process: SimProcess,
  delayMs: unknown,
  value: unknown,
  options?: WaitOptions,
) {
  const periodUs = Math.max(1, Number(delayMs) || 1) * US_PER_MS;
  const { world } = process.simulation;
  for (let dueUs = world.nowUs + periodUs; ; dueUs += periodUs) {
    const leftMs = Math.ceil((dueUs - world.nowUs) / US_PER_MS);
    // The ticks that passed while the consumer was busy come at once.
    if (leftMs > 0 || options?.signal?.aborted)
      await wait(process, "timeout", leftMs, value, options);
    yield value;
  }
}

/** Each function ignores the other kind of timer. A client may also clear a real timer from before the run. */
function clearing(isImmediate: boolean): Simulated {
  return (process, [timer], _, original) => {
    const isId = typeof timer === "number" || typeof timer === "string";
    const own = isId ? process.local(timerState).byId.get(Number(timer)) : timer;
    if (own instanceof SimTimer) {
      if (own instanceof SimImmediate === isImmediate) own.close();
    } else if (process.isClient && !isId) original(timer);
  };
}

const FUNCTIONS: Readonly<Record<string, Simulated>> = {
  setTimeout: (process, [run, ms, ...args]) => new SimTimer(process, "timeout", run, ms, args),
  setInterval: (process, [run, ms, ...args]) => new SimTimer(process, "interval", run, ms, args),
  setImmediate: (process, [run, ...args]) => new SimImmediate(process, "immediate", run, 0, args),
  clearTimeout: clearing(false),
  clearInterval: clearing(false),
  clearImmediate: clearing(true),
};

const scheduler: object = Object.getPrototypeOf(timerPromises.scheduler);

export const TIMER_PATCHES: readonly Patch[] = [
  ...Object.entries(FUNCTIONS).flatMap(([name, simulated]) =>
    [globalThis, timers].map((owner) => patchFunction(owner, name, simulated)),
  ),
  patchFunction(timerPromises, "setTimeout", (process, [ms, value, options]) =>
    wait(process, "timeout", ms, value, options),
  ),
  patchFunction(timerPromises, "setImmediate", (process, [value, options]) =>
    wait(process, "immediate", 0, value, options),
  ),
  patchFunction(timerPromises, "setInterval", (process, [ms, value, options]) =>
    ticks(process, ms, value, options),
  ),
  patchFunction(scheduler, "wait", (process, [ms, options]) =>
    wait(process, "timeout", ms, undefined, options),
  ),
  patchFunction(scheduler, "yield", (process) => wait(process, "immediate", 0, undefined)),
  patchFunction(AbortSignal, "timeout", (process, [ms]) => {
    const controller = new AbortController();
    const abort = (): void =>
      controller.abort(
        new DOMException("The operation was aborted due to timeout", "TimeoutError"),
      );
    new SimTimer(process, "timeout", abort, ms).unref();
    return controller.signal;
  }),
];
