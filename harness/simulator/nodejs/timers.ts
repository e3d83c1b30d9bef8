import { AsyncResource } from "node:async_hooks";
import timers from "node:timers";
import timerPromises from "node:timers/promises";
import { deriveSeed, drawBelow } from "../../core/random.ts";
import type { Cancel } from "../../core/time/clock.ts";
import { type Callable, type Patch, patchFunction, type Simulated } from "./patches.ts";
import type { SimProcess } from "./sim-process.ts";

const US_PER_MS = 1_000;
const MAX_DELAY_MS = 2 ** 31 - 1;
/** An immediate takes time, so that a loop of immediates that waits for the clock ends. */
const IMMEDIATE_US = { least: 10, spread: 90 } as const;

type TimerKind = "timeout" | "interval" | "immediate";

function timerState({ seed }: SimProcess) {
  return {
    seed: deriveSeed(seed, "timers"),
    lastId: 0,
    /** Timers whose numeric id user code has requested. */
    byId: new Map<number, SimTimer>(),
    /** The time at which the immediates of this turn of the event loop run. */
    immediatesUs: -1,
  };
}

/** A timeout, an interval or an immediate in virtual time, with the methods of Node.js's own. */
export class SimTimer {
  readonly #process: SimProcess;
  readonly #kind: TimerKind;
  readonly #delayMs: number;
  readonly #callback: Callable;
  readonly #args: readonly unknown[];
  readonly #context = new AsyncResource("SimulatedTimer");
  #cancel: Cancel | null = null;
  /** Counts the starts, so that an event that waited during a pause can tell whether it is still wanted. */
  #turn = 0;
  #isReferenced = true;
  #isClosed = false;
  #id = 0;

  constructor(
    process: SimProcess,
    kind: TimerKind,
    callback: Callable,
    delayMs: unknown = 1,
    args: readonly unknown[] = [],
  ) {
    if (typeof callback !== "function")
      throw Object.assign(new TypeError('The "callback" argument must be of type function.'), {
        code: "ERR_INVALID_ARG_TYPE",
      });
    const ms = Number(delayMs);
    this.#process = process;
    this.#kind = kind;
    this.#delayMs = ms >= 1 && ms <= MAX_DELAY_MS ? Math.trunc(ms) : 1;
    this.#callback = callback;
    this.#args = args;
    this.refresh();
  }

  refresh(): this {
    if (this.#isClosed) return this;
    this.#stop();
    const process = this.#process;
    const turn = this.#turn;
    if (this.#isReferenced) process.holds++;
    this.#cancel = process.at(this.#dueUs(), process.labelOf("timer", this.#kind), () => {
      if (turn === this.#turn) this.#fire();
    });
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
    const state = this.#process.local(timerState);
    const { nowUs } = this.#process.simulation.world;
    if (this.#kind === "immediate") {
      if (state.immediatesUs <= nowUs)
        state.immediatesUs =
          nowUs + IMMEDIATE_US.least + drawBelow(state.seed, nowUs, IMMEDIATE_US.spread);
      return state.immediatesUs;
    }
    const dueMs = Math.floor(nowUs / US_PER_MS) + this.#delayMs;
    return dueMs * US_PER_MS + drawBelow(state.seed, dueMs, US_PER_MS);
  }

  #stop(): void {
    this.#turn++;
    if (this.#cancel === null) return;
    this.#cancel();
    this.#cancel = null;
    if (this.#isReferenced) this.#process.holds--;
  }

  #fire(): void {
    if (this.#kind === "interval") this.refresh();
    else this.#stop();
    this.#context.runInAsyncScope(this.#callback, this, ...this.#args);
  }
}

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
  for (let dueUs = world.nowUs + periodUs; ; dueUs += periodUs)
    yield await wait(
      process,
      "timeout",
      Math.ceil((dueUs - world.nowUs) / US_PER_MS),
      value,
      options,
    );
}

const clear: Simulated = (process, [timer], _, original) => {
  const own = typeof timer === "object" ? timer : process.local(timerState).byId.get(Number(timer));
  if (own instanceof SimTimer) own.close();
  else if (typeof timer === "object") original(timer);
};

const FUNCTIONS: Readonly<Record<string, Simulated>> = {
  setTimeout: (process, [run, ms, ...args]) => new SimTimer(process, "timeout", run, ms, args),
  setInterval: (process, [run, ms, ...args]) => new SimTimer(process, "interval", run, ms, args),
  setImmediate: (process, [run, ...args]) => new SimTimer(process, "immediate", run, 0, args),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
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
