import { syncBuiltinESMExports } from "node:module";
import { availableParallelism, loadavg } from "node:os";
import { performance } from "node:perf_hooks";
import { createContext, Script } from "node:vm";
import { isInternalError } from "../../core/assert.ts";
import { errorCodeOf, HarnessError, UsageError } from "../../core/errors.ts";
import { WATCHDOG_VARIABLE, watchdogSeconds } from "../engine/watchdog.ts";
import type { World } from "../engine/world.ts";
import { CLIENT_PACKAGE_PATCHES } from "./client-packages.ts";
import { CLOCK_PATCHES } from "./clocks.ts";
import { isDebugged } from "./debugger.ts";
import { ESCAPE_PATCHES } from "./escapes.ts";
import { FETCH_PATCHES } from "./fetch.ts";
import { GLOBAL_PATCHES } from "./globals.ts";
import { HOST_PATCHES } from "./hosts.ts";
import { HTTP2_PATCHES } from "./http2/connect.ts";
import { clearAsyncIds, drainQueues, HTTP_PATCHES } from "./internals.ts";
import { MOCK_TLS_PATCHES } from "./mock-tls.ts";
import { checkAddons, setSimulating } from "./modules/addons.ts";
import { exitIfIdle, isIdle, onUncaught, PROCESS_PATCHES } from "./process-object.ts";
import { PROGRAM_PATCHES } from "./program.ts";
import { RANDOMNESS_PATCHES } from "./randomness.ts";
import { SHARED_OBJECT_PATCHES } from "./shared-objects.ts";
import { enter, running, type SimProcess, type Simulation } from "./sim-process.ts";
import { SOCKET_PATCHES } from "./sockets/socket-patches.ts";
import { SUBSCRIBER_PATCHES } from "./subscribers.ts";
import { THREAD_POOL_PATCHES } from "./thread-pool.ts";
import { THREAD_PATCHES } from "./threads/workers.ts";
import { TIMER_PATCHES } from "./timers.ts";

/** After this much real time, yield to the real event loop, so that signals such as Ctrl-C are handled. */
const BATCH_MS = 200;

const PATCHES = [
  ...TIMER_PATCHES,
  ...CLOCK_PATCHES,
  ...RANDOMNESS_PATCHES,
  ...THREAD_POOL_PATCHES,
  ...SOCKET_PATCHES,
  ...HOST_PATCHES,
  ...HTTP_PATCHES,
  ...FETCH_PATCHES,
  ...HTTP2_PATCHES,
  ...CLIENT_PACKAGE_PATCHES,
  ...MOCK_TLS_PATCHES,
  ...PROCESS_PATCHES,
  ...ESCAPE_PATCHES,
  ...THREAD_PATCHES,
  ...SUBSCRIBER_PATCHES,
  ...PROGRAM_PATCHES,
  ...GLOBAL_PATCHES,
  ...SHARED_OBJECT_PATCHES,
];

/** Captured early, because a test may have replaced them with fake timers by the time of a run. */
const { setImmediate: realImmediate } = globalThis;
const realNow = performance.now.bind(performance);

/** A script can be given a timeout, which also stops the functions that it calls. */
const CALL_BATCH = new Script("batch()");
let batchContext: { batch?: (() => void) | null } | undefined;

let patchUsers = 0;
let restores: (() => void)[] = [];

/** Installs the patches, unless another run has. Returns a function that removes them after the last run. */
export function installPatches(): () => void {
  if (patchUsers++ === 0) {
    // Node.js loads these on first use, and what they create then must not belong to a node.
    void [new Response(""), structuredClone(0), process.stdout, process.stderr];
    restores = PATCHES.map((patch) => patch());
    syncBuiltinESMExports();
  }
  return () => {
    if (--patchUsers > 0) return;
    for (const restore of restores.reverse()) restore();
    syncBuiltinESMExports();
  };
}

export interface LoopHooks {
  /** The process of the events that belong to no node. */
  readonly client: SimProcess;
  /** Called when an event and all its ticks and microtasks have run. */
  afterEvent(): void;
  /** Called once, as the last event, whether or not the run succeeded. */
  tearDown(): void;
}

/**
 * Runs simulated processes: one event, then all its ticks and microtasks, then the next event. Events run in synchronous
 * batches, and no simulated process is current between two batches, so other code in this process is not affected.
 */
export class EventLoop implements Simulation {
  readonly world: World;
  readonly refusesAddons: boolean;
  #failure: { readonly error: unknown } | null = null;
  #isOver = false;
  readonly #rests: (() => void)[] = [];
  readonly #suspensions: (() => Promise<void>)[] = [];

  constructor(world: World, refusesAddons = false) {
    this.refusesAddons = refusesAddons;
    this.world = world;
  }

  fail(error: unknown): void {
    this.#failure ??= { error };
    this.#isOver = true;
  }

  suspendFor(work: () => Promise<void>, rest?: () => void): void {
    this.#suspensions.push(work);
    if (rest) this.#rests.push(rest);
  }

  /** Runs `work` in the client's process until it settles. @throws what `work` throws, or UsageError for an escape. */
  async run<T>(work: () => Promise<T>, hooks: LoopHooks): Promise<T> {
    const timeoutMs = watchdogMs();
    const removePatches = installPatches();
    let result: T | undefined;
    const begin = async (): Promise<void> => {
      result = await work();
      this.#isOver = true;
    };
    hooks.client.schedule(0, "begin", () => begin().catch((thrown) => this.fail(thrown)));
    try {
      while (!this.#isOver) {
        await this.#inBatch(timeoutMs, () => this.#runEvents(hooks));
        for (const suspension of this.#suspensions.splice(0)) await suspension();
      }
      await this.#inBatch(timeoutMs, () => {
        enter(hooks.client);
        hooks.tearDown();
        this.#drain();
        hooks.client.end({ by: "signal", how: "was stopped" });
        this.#drain();
      });
    } finally {
      setSimulating(false);
      removePatches();
      performance.clearResourceTimings();
      this.world.clear();
    }
    if (this.#failure) throw this.#failure.error;
    return result as T;
  }

  /** Starts from an immediate, because microtasks cannot be drained from inside a microtask. */
  #inBatch(timeout: number, batch: () => void): Promise<void> {
    return new Promise((resolve) => {
      realImmediate(() => {
        batchContext ??= createContext({});
        batchContext.batch = batch;
        try {
          CALL_BATCH.runInContext(batchContext, {
            ...(!isDebugged && { timeout }),
            displayErrors: false,
          });
        } catch (thrown) {
          const isStuck = errorCodeOf(thrown) === "ERR_SCRIPT_EXECUTION_TIMEOUT";
          this.fail(isStuck ? this.#busyLoop(timeout) : thrown);
          clearAsyncIds();
        } finally {
          enter(null);
          batchContext.batch = null;
          resolve();
        }
      });
    });
  }

  #runEvents(hooks: LoopHooks): void {
    const untilMs = realNow() + BATCH_MS;
    do {
      enter(hooks.client);
      try {
        if (this.#rests.length > 0) this.#rests.shift()?.();
        else if (!this.world.step())
          this.fail(
            new HarnessError(
              "deadlock: the simulation is still waiting, but no events are scheduled",
            ),
          );
      } catch (thrown) {
        this.#onThrown(thrown);
      }
      this.#drain();
      const process = running as SimProcess;
      checkAddons(process);
      try {
        if (isIdle(process)) exitIfIdle(process, () => this.#drain());
      } catch (thrown) {
        this.#onThrown(thrown);
      }
      if (!process.isAlive) this.#drain();
      hooks.afterEvent();
    } while (!this.#isOver && this.#suspensions.length === 0 && realNow() < untilMs);
  }

  #drain(): void {
    for (;;) {
      try {
        drainQueues();
        return;
      } catch (thrown) {
        clearAsyncIds();
        this.#onThrown(thrown);
      }
    }
  }

  #onThrown(thrown: unknown): void {
    if (isInternalError(thrown) || running === null) this.fail(thrown);
    else onUncaught(running, thrown);
  }

  #busyLoop(timeoutMs: number): UsageError {
    const who = running === null || running.isClient ? "The client" : running.machine.node;
    const at = (this.world.nowUs / 1e6).toFixed(3);
    return new UsageError(
      `${who} is in a busy loop: the watchdog stopped it after ${timeoutMs / 1_000} s without a return to the event loop, at ${at} s of virtual time`,
      {
        hint: `Look for a loop that waits for other code or for the clock without awaiting a timer or I/O. If the work is just slow, raise ${WATCHDOG_VARIABLE}.`,
      },
    );
  }
}

function watchdogMs(): number {
  // The timeout counts real time, of which a busy machine gives this process only a part.
  const load = Math.max(1, Math.ceil((loadavg()[0] ?? 0) / availableParallelism()));
  return Math.ceil(watchdogSeconds(load) * 1_000);
}
