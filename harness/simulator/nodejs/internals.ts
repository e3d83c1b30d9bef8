/**
 * The uses of undocumented parts of Node.js and undici, except for those of `node:net` and the HTTP server, which are
 * in `sockets/`, and those that `escapes.ts` blocks.
 */
import type { AsyncHook } from "node:async_hooks";
import http from "node:http";
import type net from "node:net";
import v8 from "node:v8";
import zlib from "node:zlib";
import { type Callable, type Patch, patchFunction } from "./patches.ts";
import { outside, type SimProcess } from "./sim-process.ts";

const realProcess = process;

/** Calls an undocumented method. */
export function call<T = unknown>(owner: object, name: string, ...args: unknown[]): T {
  return Reflect.apply(Reflect.get(owner, name), owner, args);
}

/** Reads a property whose key is a private symbol. */
export function hidden<T>(owner: object, description: string): T | undefined {
  const key = symbolOf(owner, description);
  return key === undefined ? undefined : Reflect.get(owner, key);
}

export function symbolOf(owner: object, description: string): symbol | undefined {
  return Object.getOwnPropertySymbols(owner).find((it) => it.description === description);
}

/** Runs all queued ticks and microtasks, and reports unhandled rejections, as Node.js does between two callbacks. */
export const drainQueues: () => void = Reflect.get(realProcess, "_tickCallback");

/**
 * An exception that leaves a tick also leaves its id on the stack of async ids, and Node.js aborts when it notices. Its
 * handler of uncaught exceptions clears that stack, so call it with listeners that ignore the call.
 */
export function clearAsyncIds(): void {
  outside(() => {
    const restore = Object.getOwnPropertyDescriptor(realProcess, "emit");
    Object.defineProperty(realProcess, "emit", { value: () => true, configurable: true });
    try {
      call(realProcess, "_fatalException", new Error("handled by the simulator"));
    } finally {
      if (restore) Object.defineProperty(realProcess, "emit", restore);
      else Reflect.deleteProperty(realProcess, "emit");
    }
  });
}

/** Enabling a hook makes Node.js track every promise, which is slow. Skip that, unless another hook needs it already. */
export function enableWithoutPromises(hook: AsyncHook): void {
  const { createHook } = v8.promiseHooks;
  const isTracking = Object.getOwnPropertySymbols(Promise.resolve()).length > 0;
  if (!isTracking) v8.promiseHooks.createHook = () => () => {};
  try {
    hook.enable();
  } finally {
    v8.promiseHooks.createHook = createHook;
  }
}

/** Frees the HTTP parsers of a dead process's socket, which native code would otherwise keep forever. */
export function releaseParsers(socket: net.Socket): void {
  const parser: object | null | undefined = Reflect.get(socket, "parser");
  if (parser) {
    Reflect.set(socket, "parser", null);
    // The process may be exiting from inside a callback of this parser.
    realProcess.nextTick(() => {
      call(parser, "remove");
      call(parser, "close");
    });
  }
  const undici = hidden<{ ptr: number | null; llhttp: object } | null>(socket, "parser");
  if (undici?.ptr)
    realProcess.nextTick(() => {
      if (undici.ptr) call(undici.llhttp, "llhttp_free", undici.ptr);
      undici.ptr = null;
    });
}

// Node.js closes a parser that does not fit into its pool on a real timer. A long pause leaves thousands of connections.
http.setMaxIdleHTTPParsers(Number.MAX_SAFE_INTEGER);

export const HTTP_PATCHES: readonly Patch[] = [
  // The `Date` header comes from a private clock, and is cached with a real timer.
  patchFunction(
    http.ServerResponse.prototype,
    "_storeHeader",
    (_, [line, headers], self, original) => {
      if (!self.sendDate) return original.call(self, line, headers);
      const date = ["Date", new Date().toUTCString()];
      if (headers && headers === hidden(self, "kOutHeaders")) {
        if (headers.date) return original.call(self, line, headers);
        headers.date = date;
        try {
          return original.call(self, line, headers);
        } finally {
          delete headers.date;
        }
      }
      const list = Array.isArray(headers) ? headers : Object.entries(headers ?? {});
      const isFlat = list.length > 0 && !Array.isArray(list[0]);
      const names = isFlat ? list.filter((_, at) => at % 2 === 0) : list.map(([name]) => name);
      if (names.some((name) => String(name).toLowerCase() === "date"))
        return original.call(self, line, headers);
      return original.call(self, line, isFlat ? [...list, ...date] : [...list, date]);
    },
  ),
];

/** Makes `zlib` streams compress on the main thread. `later` delivers the completion. */
export function compressionPatches(later: (process: SimProcess, run: () => void) => void): Patch[] {
  const factories = [
    "Gzip",
    "BrotliCompress",
    "BrotliDecompress",
    "ZstdCompress",
    "ZstdDecompress",
  ];
  const callbacks = new WeakMap<object, Callable>();
  return factories
    .filter((name) => `create${name}` in zlib)
    .flatMap((name) => {
      const stream = call<zlib.Gzip>(zlib, `create${name}`);
      const handles: object = Object.getPrototypeOf(Reflect.get(stream, "_handle"));
      stream.close();
      return [
        patchFunction(handles, "init", (_, args, handle, original) => {
          callbacks.set(
            handle,
            args.find((it) => typeof it === "function"),
          );
          return original.apply(handle, args);
        }),
        patchFunction(handles, "write", (process, args, handle) => {
          handle.writeSync(...args);
          later(process, () => callbacks.get(handle)?.call(handle));
        }),
      ];
    });
}

/** Requests without an agent of their own use a private reference to the real process's global agent. */
export function redirectGlobalAgent(
  owner: { readonly globalAgent: unknown },
  agentOf: (process: SimProcess) => unknown,
): Patch {
  return patchFunction(http.Agent.prototype, "addRequest", (process, args, self, original) => {
    if (self !== outside(() => owner.globalAgent)) return original.apply(self, args);
    const [request] = args;
    request.agent = agentOf(process);
    return request.agent.addRequest(...args);
  });
}
