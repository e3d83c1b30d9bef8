import { Console } from "node:console";
import { EventEmitter } from "node:events";
import os from "node:os";
import { resolve } from "node:path";
import { Readable, Writable } from "node:stream";
import { inspect } from "node:util";
import { type Patch, patchFunction } from "./patches.ts";
import type { SimProcess } from "./sim-process.ts";
import { userStack } from "./stacks.ts";

const realProcess = process;
const PID = 100;
const MEMORY_BYTES = 64 * 2 ** 20;

/** Unwinds the stack after `process.exit`. The process is already dead, so catching it changes nothing. */
const EXITED = new Error("the simulated process has exited");

/** The `process` that a node's code sees. Functions that it inherits are patched or harmless. */
export function processObject(owner: SimProcess): NodeJS.Process {
  const own = {
    env: owner.env,
    argv: [...owner.argv],
    execArgv: [],
    pid: PID,
    ppid: 1,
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
      owner.end({ by: "itself", how: "was ended by SIGABRT" });
      throw EXITED;
    },
    kill(pid: number, name: string | number = "SIGTERM"): true {
      if (pid !== PID) owner.refuse(`process.kill(${pid})`);
      if (name === 0) return true;
      if (name !== "SIGKILL" && name !== 9)
        owner.schedule(1, "signal", () => signal(owner, String(name)));
      else owner.end({ by: "itself", how: "was ended by SIGKILL" });
      return true;
    },
    chdir(folder: string): void {
      owner.cwd = resolve(owner.cwd, folder);
    },
    emitWarning: (warning: unknown) => print(owner, "stderr", `Warning: ${String(warning)}\n`),
    cpuUsage: () => ({ user: 0, system: 0 }),
    memoryUsage: Object.assign(() => memoryUsage(), { rss: () => MEMORY_BYTES }),
  };
  const emitter = Object.getOwnPropertyDescriptors(new EventEmitter());
  return Object.create(realProcess, { ...emitter, ...Object.getOwnPropertyDescriptors(own) });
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
  if (!emitter.emit(name, name)) owner.end({ by: "itself", how: `was ended by ${name}` });
}

function exitState() {
  return { isExiting: false };
}

function exit(owner: SimProcess, code?: number): void {
  const object = owner.local(processObject);
  const state = owner.local(exitState);
  if (code !== undefined) object.exitCode = code;
  try {
    if (state.isExiting || !owner.isAlive) return;
    state.isExiting = true;
    object.emit("exit", Number(object.exitCode ?? 0));
  } finally {
    owner.end({ by: "itself", how: `exited with status ${object.exitCode ?? 0}` });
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
  if (isIdle(owner)) exit(owner);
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
  print(owner, "stderr", `${inspect(fatal)}\n`);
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
    else if (!["uncaughtExceptionMonitor", "rejectionHandled", "warning"].includes(event))
      return original.apply(self, args);
    return true;
  }),
  ...Object.entries(MACHINE).map(([name, simulated]) => patchFunction(os, name, simulated)),
];
