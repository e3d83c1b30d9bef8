import { EventEmitter } from "node:events";
import { join, resolve } from "node:path";
import { Readable } from "node:stream";
import { fileURLToPath } from "node:url";
import { SHARE_ENV, type WorkerOptions } from "node:worker_threads";
import { deriveSeed } from "../../../core/random.ts";
import { type Patch, patchClass, patchFunction } from "../patches.ts";
import { exitState } from "../process-object.ts";
import { SimProcess } from "../sim-process.ts";
import { MessageChannel, MessagePort } from "./message-ports.ts";

const START_US = 2_000;
const EVENT_US = 30;

type RunThread = (
  thread: SimProcess,
  main: { readonly file: string; readonly source?: string },
) => void;

/** What a thread has received from its parent. */
function threadFacts() {
  return {
    threadId: 0,
    isMainThread: true,
    parentPort: null as MessagePort | null,
    workerData: null as unknown,
    environment: new Map<unknown, unknown>(),
  };
}

/** What the threads of one process share. */
function sharedState() {
  const waiters = new Set<{ readonly array: Int32Array; readonly index: number; wake(): void }>();
  return { lastThreadId: 0, waiters };
}

/** The members of `node:worker_threads` for one thread. A worker is a simulated process with its parent's pid and disk. */
export function threadsModule(parent: SimProcess, run: RunThread): object {
  const { environment, ...facts } = parent.local(threadFacts);
  class Worker extends SimWorker {
    constructor(main: string | URL, options: WorkerOptions = {}) {
      super(parent, run, main, options);
    }
  }
  return {
    ...facts,
    Worker,
    MessageChannel,
    MessagePort,
    receiveMessageOnPort: (port: MessagePort) => port.receive(),
    getEnvironmentData: (key: unknown) => environment.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void environment.set(key, value),
  };
}

class SimWorker extends EventEmitter {
  readonly threadId: number;
  /** A worker's output goes to the node's log in any case. */
  readonly stdout = new Readable({ read() {} });
  readonly stderr = new Readable({ read() {} });
  readonly stdin = null;
  readonly #parent: SimProcess;
  readonly #thread: SimProcess;
  readonly #port: MessagePort;
  #isHolding = false;
  #status: number | undefined;

  constructor(parent: SimProcess, run: RunThread, main: string | URL, options: WorkerOptions) {
    super();
    const { argv = [], env = parent.env, transferList = [], workerData } = options;
    const path = String(main).startsWith("file:") ? fileURLToPath(main) : String(main);
    const file = options.eval ? join(parent.cwd, "[worker eval]") : resolve(parent.cwd, path);
    this.threadId = ++parent.mainThread.local(sharedState).lastThreadId;
    const thread = new SimProcess({
      ...parent.options,
      parent,
      seed: deriveSeed(parent.seed, "thread", this.threadId),
      env: env === SHARE_ENV ? parent.env : { ...env },
      cwd: parent.cwd,
      argv: [parent.argv[0] ?? "", file, ...argv.map(String)],
      onEnd: () => this.#onEnd(),
    });
    [this.#parent, this.#thread, this.#port] = [parent, thread, new MessagePort(parent)];
    this.#port.on("message", (message) => this.emit("message", message)).unref();
    Object.assign(thread.local(threadFacts), {
      threadId: this.threadId,
      isMainThread: false,
      parentPort: new MessagePort(thread, this.#port),
      workerData: MessagePort.copy(workerData, transferList, thread),
      environment: structuredClone(parent.local(threadFacts).environment),
    });
    parent.mainThread.workers.add(thread);
    parent.onExit((ending) => thread.end(ending));
    this.ref();
    thread.schedule(START_US, "start", () => {
      parent.schedule(EVENT_US, "message", () => this.emit("online"));
      run(thread, { file, ...(options.eval && { source: path }) });
    });
  }

  postMessage(value: unknown, transfer?: unknown[]): void {
    this.#port.postMessage(value, transfer);
  }

  terminate(): Promise<number | undefined> {
    if (this.#status !== undefined) return Promise.resolve(undefined);
    this.#thread.end({ by: "signal", how: "was terminated" });
    return new Promise((resolve) => this.once("exit", resolve));
  }

  ref(): void {
    this.#hold(this.#status === undefined);
  }

  unref(): void {
    this.#hold(false);
  }

  #hold(isHolding: boolean): void {
    this.#parent.holds += Number(isHolding) - Number(this.#isHolding);
    this.#isHolding = isHolding;
  }

  #onEnd(): void {
    const { crash, status = 1 } = this.#thread.local(exitState);
    this.#parent.mainThread.workers.delete(this.#thread);
    if (crash) this.#parent.schedule(EVENT_US, "message", () => this.emit("error", crash.thrown));
    this.#parent.schedule(2 * EVENT_US, "message", () => {
      this.#status = status;
      this.unref();
      this.#port.close();
      this.emit("exit", status);
    });
  }
}

/** Each thread has its own object for shared memory, so only a write shows whether two arrays are the same. */
function isSameCell(a: Int32Array, at: number, b: Int32Array, bAt: number): boolean {
  const [own = 0, other] = [a[at], b[bAt]];
  a[at] = ~own;
  const isSame = b[bAt] !== other;
  a[at] = own;
  return isSame;
}

function waitAsync(
  process: SimProcess,
  array: Int32Array,
  index: number,
  timeoutMs: number,
): Promise<string> {
  const { waiters } = process.mainThread.local(sharedState);
  return new Promise((resolve) => {
    const settle = (result: string): void => {
      clearTimeout(timer);
      if (waiters.delete(waiter)) process.schedule(EVENT_US, "message", () => resolve(result));
    };
    const waiter = { array, index, wake: () => settle("ok") };
    const timer = Number.isFinite(timeoutMs)
      ? setTimeout(settle, timeoutMs, "timed-out").unref()
      : undefined;
    waiters.add(waiter);
  });
}

export const THREAD_PATCHES: readonly Patch[] = [
  patchClass(globalThis, "MessageChannel", () => new MessageChannel()),
  // No other thread can run during a call, which is also what a real thread sees when the others are slow.
  patchFunction(Atomics, "wait", (process, [array, index, value, timeoutMs]) => {
    if (array[index] !== value) return "not-equal";
    if (Number.isFinite(timeoutMs)) return "timed-out";
    return process.refuse(
      "Atomics.wait without a timeout",
      "A simulated thread cannot block. Wait for a message or use Atomics.waitAsync, or run this system with --on local.",
    );
  }),
  patchFunction(Atomics, "waitAsync", (process, [array, index, value, timeoutMs]) => {
    if (array[index] !== value) return { async: false, value: "not-equal" };
    if (timeoutMs <= 0) return { async: false, value: "timed-out" };
    return { async: true, value: waitAsync(process, array, index, timeoutMs) };
  }),
  patchFunction(Atomics, "notify", (process, [array, index, count = Number.POSITIVE_INFINITY]) => {
    const { waiters } = process.mainThread.local(sharedState);
    const woken = [...waiters]
      .filter((it) => isSameCell(it.array, it.index, array, index))
      .slice(0, count);
    for (const { wake } of woken) wake();
    return woken.length;
  }),
];
