import { Console } from "node:console";
import { EventEmitter } from "node:events";
import os from "node:os";
import { Readable, Writable } from "node:stream";
import { inspect } from "node:util";
import v8 from "node:v8";
import type { Uncaught } from "../engine/incarnation.ts";
import { type Patch, patchFunction } from "./patches.ts";
import type { SimProcess } from "./sim-process.ts";
import { userStack } from "./stacks.ts";
import { explainUncaught } from "./uncaught.ts";

const realProcess = process;
/** The exit status of Node.js when a top-level `await` can never settle. */
const UNSETTLED_AWAIT = 13;
const INIT_PID = 1;
/** Without a listener, these signals do not end Node.js. */
const IGNORED_SIGNALS = /^SIG(WINCH|CHLD|URG|CONT|PIPE|USR1|XFSZ)$/;
const SIGNALS: Readonly<Record<string, number>> = os.constants.signals;
const MEMORY_BYTES = 64 * 2 ** 20;

/** Unwinds the stack after `process.exit`. The process is already dead, so catching it changes nothing. */
const EXITED = new Error("the simulated process has exited");

/** The `process` that a node's code sees. Functions that it inherits are patched or harmless. */
export function processObject(owner: SimProcess): NodeJS.Process {
  const own = {
    env: new Proxy(owner.env, { set: (env, name, value) => Reflect.set(env, name, `${value}`) }),
    argv: [...owner.argv],
    execArgv: [],
    pid: owner.options.pid,
    ppid: INIT_PID,
    title: "node",
    exitCode: undefined,
    send: undefined,
    connected: undefined,
    stdin: new Readable({ read() {} }),
    stdout: outputStream(owner, "stdout"),
    stderr: outputStream(owner, "stderr"),
    emit: EventEmitter.prototype.emit,
    exit(code?: number): never {
      exit(owner, code);
      throw EXITED;
    },
    abort(): never {
      owner.mainThread.end({ by: "itself", how: "was ended by SIGABRT" });
      throw EXITED;
    },
    kill: (pid: number, name: string | number = "SIGTERM") =>
      kill(owner.mainThread, Number(pid), name),
    emitWarning(
      warning: string | Error,
      given?: string | { type?: string; code?: string },
      code?: string,
    ): void {
      const { type = "Warning", ...rest } =
        typeof given === "object" ? given : { type: given, code };
      warn(
        owner,
        typeof warning === "string"
          ? Object.assign(new Error(warning), { name: type }, rest)
          : warning,
      );
    },
    umask: () => 0o22,
    getActiveResourcesInfo: () => [],
    _getActiveHandles: () => [],
    _getActiveRequests: () => [],
    setSourceMapsEnabled() {},
    setUncaughtExceptionCaptureCallback(capture: (() => void) | null): void {
      const object = owner.local(processObject).removeAllListeners("uncaughtException");
      if (capture) object.on("uncaughtException", capture);
    },
    resourceUsage: () =>
      Object.fromEntries(Object.keys(realProcess.resourceUsage()).map((it) => [it, 0])),
    cpuUsage: () => ({ user: 0, system: 0 }),
    threadCpuUsage: () => ({ user: 0, system: 0 }),
    availableMemory: () => os.freemem(),
    constrainedMemory: () => 0,
    memoryUsage: Object.assign(() => memoryUsage(), { rss: () => MEMORY_BYTES }),
  };
  const emitter = Object.getOwnPropertyDescriptors(new EventEmitter());
  return Object.create(realProcess, { ...emitter, ...Object.getOwnPropertyDescriptors(own) });
}

/** The node has no other process, so a pid from an earlier start is unused. */
function kill(owner: SimProcess, pid: number, given: string | number): true {
  const name = Object.keys(SIGNALS).find((it) => it === given || SIGNALS[it] === given);
  if (name === undefined && given !== 0)
    throw Object.assign(new TypeError(`Unknown signal: ${given}`), { code: "ERR_UNKNOWN_SIGNAL" });
  if (pid === INIT_PID) return true;
  if (pid !== 0 && Math.abs(pid) !== owner.options.pid)
    throw Object.assign(new Error("kill ESRCH"), { code: "ESRCH", errno: -3, syscall: "kill" });
  if (name === "SIGSTOP") owner.refuse("SIGSTOP", "Use the fault `pause`.");
  if (name === "SIGKILL") owner.end({ by: "itself", how: "was ended by SIGKILL" });
  else if (name !== undefined) owner.schedule(1, "signal", () => signal(owner, name));
  return true;
}

function warn(owner: SimProcess, warning: Error): void {
  realProcess.nextTick(() => {
    print(owner, "stderr", `${warning.name}: ${warning.message}\n`);
    owner.local(processObject).emit("warning", warning);
  });
}

function memoryUsage(): NodeJS.MemoryUsage {
  const heap = { heapTotal: MEMORY_BYTES / 2, heapUsed: MEMORY_BYTES / 4 };
  return { rss: MEMORY_BYTES, ...heap, external: 0, arrayBuffers: 0 };
}

export function consoleObject(owner: SimProcess): Console {
  const { stdout, stderr } = owner.local(processObject);
  return Object.assign(new Console({ stdout, stderr, colorMode: false }), { Console });
}

function outputStream(owner: SimProcess, name: "stdout" | "stderr"): Writable {
  const stream = new Writable({
    decodeStrings: false,
    write(chunk, _, done) {
      print(owner, name, String(chunk));
      done();
    },
  });
  return Object.assign(stream, { fd: name === "stdout" ? 1 : 2 });
}

function print(owner: SimProcess, stream: "stdout" | "stderr", text: string): void {
  const { node, observer } = owner.machine;
  if (owner.isAlive)
    observer.onOutput?.(node, stream, text.includes("    at ") ? userStack(text) : text);
}

/** Delivers a signal. Without a listener, the signal ends the process. Call this while `owner` is running. */
export function signal(owner: SimProcess, name: string): void {
  const emitter: EventEmitter = owner.local(processObject);
  if (!emitter.emit(name, name, SIGNALS[name]) && !IGNORED_SIGNALS.test(name))
    owner.end({ by: "itself", how: `was ended by ${name}` });
}

interface ExitState {
  isExiting: boolean;
  /** Whether the main module is waiting in a top-level `await`. */
  isEvaluating: boolean;
  /** Undefined unless the process has exited by itself. */
  status?: number;
  /** The uncaught exception of a worker thread, which goes to its parent. */
  crash?: { readonly thrown: unknown };
  uncaught?: Uncaught;
}

export function exitState(): ExitState {
  return { isExiting: false, isEvaluating: false };
}

/** @param fallback the status if the program has set none. */
function exit(owner: SimProcess, code?: number, fallback = 0): void {
  const object = owner.local(processObject);
  const state = owner.local(exitState);
  if (code !== undefined) object.exitCode = code;
  try {
    if (state.isExiting || !owner.isAlive) return;
    state.isExiting = true;
    object.emit("exit", Number(object.exitCode ?? 0));
  } finally {
    const { uncaught } = state;
    if (owner.isAlive) state.status = Number(object.exitCode ?? fallback);
    owner.end({
      by: "itself",
      how: `exited with status ${state.status}`,
      ...(uncaught && { uncaught }),
    });
  }
}

/** Whether nothing keeps the process alive any longer. */
export function isIdle(owner: SimProcess): boolean {
  return owner.holds === 0 && owner.isAlive && !owner.isClient && !owner.loop.isInPhase;
}

/** Ends an idle process, as Node.js does, unless a `beforeExit` listener gives it more work. */
export function exitIfIdle(owner: SimProcess, drain: () => void): void {
  const object = owner.local(processObject);
  object.emit("beforeExit", Number(object.exitCode ?? 0));
  drain();
  if (isIdle(owner))
    exit(owner, undefined, owner.local(exitState).isEvaluating ? UNSETTLED_AWAIT : 0);
}

/** Passes an uncaught exception or an unhandled rejection to the node's listeners, or crashes the node. */
export function onUncaught(owner: SimProcess, thrown: unknown, promise?: Promise<unknown>): void {
  if (!owner.isAlive) return;
  // As on real nodes, an uncaught error in a client library does not end the run.
  if (owner.isClient) {
    print(owner, "stderr", `a client threw ${inspect(thrown)}\n`);
    return;
  }
  const emitter: EventEmitter = owner.local(processObject);
  const origin = promise ? "unhandledRejection" : "uncaughtException";
  let fatal = thrown;
  try {
    if (promise && emitter.emit("unhandledRejection", thrown, promise)) return;
    emitter.emit("uncaughtExceptionMonitor", thrown, origin);
    if (emitter.emit("uncaughtException", thrown, origin)) return;
  } catch (again) {
    fatal = again;
  }
  if (owner.mainThread === owner) {
    const { printed, ...uncaught } = explainUncaught(fatal, fatal === thrown ? promise : undefined);
    owner.local(exitState).uncaught = uncaught;
    print(owner, "stderr", printed);
  } else owner.local(exitState).crash = { thrown: fatal };
  try {
    exit(owner, 1);
  } catch {
    // An `exit` listener threw, and the process has ended all the same.
  }
}

const CPU = { model: "simulated", speed: 0, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } };

/** Facts about the machine that would otherwise differ between the computers that replay a run. */
const MACHINE: Readonly<Record<string, (owner: SimProcess) => unknown>> = {
  hostname: ({ machine }) => machine.node,
  homedir: ({ env, machine }) => env.HOME ?? machine.dataFolder,
  tmpdir: ({ env }) => env.TMPDIR ?? "/tmp",
  userInfo: ({ machine }) => ({
    username: "node",
    uid: 1_000,
    gid: 1_000,
    shell: null,
    homedir: machine.dataFolder,
  }),
  release: () => "6.1.0",
  version: () => "#1 SMP",
  availableParallelism: () => 1,
  cpus: () => [CPU],
  loadavg: () => [0, 0, 0],
  freemem: () => 16 * MEMORY_BYTES,
  totalmem: () => 32 * MEMORY_BYTES,
};

export const PROCESS_PATCHES: readonly Patch[] = [
  // `path.resolve` calls this on the real object.
  patchFunction(realProcess, "cwd", (owner) => owner.cwd),
  // Node.js reports errors on the real object, whose listeners belong to the test runner.
  patchFunction(realProcess, "emit", (owner, args, self, original) => {
    const [event, thrown, promise] = args;
    if (event === "uncaughtException") onUncaught(owner, thrown);
    else if (event === "unhandledRejection") onUncaught(owner, thrown, promise);
    else if (event === "rejectionHandled") return owner.local(processObject).emit(event, thrown);
    // Node.js gives the other warnings only once, and so only to the first run.
    else if (event === "warning" && thrown.name === "MaxListenersExceededWarning")
      warn(owner, thrown);
    else if (event !== "uncaughtExceptionMonitor" && event !== "warning")
      return original.apply(self, args);
    return true;
  }),
  // `process.env` is a proxy, which cannot be cloned.
  patchFunction(globalThis, "structuredClone", (owner, [value, options], _, original) =>
    original(
      !owner.isClient && value === owner.local(processObject).env ? owner.env : value,
      options,
    ),
  ),
  patchFunction(Object.getPrototypeOf(performance), "eventLoopUtilization", () => ({
    idle: 0,
    active: 0,
    utilization: 0,
  })),
  // Packages look here for the C library. The real function would look up the names of open sockets.
  patchFunction(realProcess.report, "getReport", () => ({
    header: { glibcVersionRuntime: "2.36" },
    sharedObjects: [],
  })),
  patchFunction(v8, "getHeapSpaceStatistics", () => []),
  patchFunction(v8, "getHeapStatistics", (_, __, ___, original) => ({
    ...Object.fromEntries(Object.keys(original() as object).map((name) => [name, 0])),
    total_heap_size: MEMORY_BYTES / 2,
    used_heap_size: MEMORY_BYTES / 4,
    heap_size_limit: 16 * MEMORY_BYTES,
  })),
  ...Object.entries(MACHINE).map(([name, simulated]) => patchFunction(os, name, simulated)),
];
