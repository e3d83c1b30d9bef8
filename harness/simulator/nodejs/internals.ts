/**
 * Every use of undocumented parts of Node.js and undici is in this file. `sockets.test.ts` runs the same contract against
 * real and simulated sockets, and shows when a new version of Node.js has changed one of them.
 */
import type { AsyncHook, AsyncResource } from "node:async_hooks";
import http from "node:http";
import net from "node:net";
import v8 from "node:v8";
import zlib from "node:zlib";
import { type Callable, type Patch, patchFunction } from "./patches.ts";
import { outside, type SimProcess } from "./sim-process.ts";

const realProcess = process;

/** Calls an undocumented method. */
function call<T = unknown>(owner: object, name: string, ...args: unknown[]): T {
  return Reflect.apply(Reflect.get(owner, name), owner, args);
}

/** Reads a property whose key is a private symbol. */
function hidden<T>(owner: object, description: string): T | undefined {
  const key = Object.getOwnPropertySymbols(owner).find((it) => it.description === description);
  return key === undefined ? undefined : Reflect.get(owner, key);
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

export interface SocketArguments {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string | null;
  readonly signal?: AbortSignal;
  readonly onread?: unknown;
}

/** Converts the many forms of `connect` and `listen` to options and a callback. */
export function normalizedArguments(
  args: unknown[],
): readonly [SocketArguments, (() => void) | null] {
  return Array.isArray(args[0]) ? (args[0] as never) : call(net, "_normalizeArgs", args);
}

export interface Addresses {
  readonly local: net.AddressInfo;
  readonly remote: net.AddressInfo;
}

/** What a `net.Socket` needs in place of the operating system. */
export interface Transport {
  readonly addresses: Addresses;
  readonly context: AsyncResource;
  readonly bytesRead: number;
  write(data: Buffer, done: () => void): void;
  /** The stream wants more data. */
  read(): void;
  shutdown(): void;
  close(withReset: boolean, done: () => void): void;
  /** Sets whether the socket keeps its process alive. */
  hold(isHolding: boolean): void;
}

/** Stands in for the native TCP handle of a socket. */
class Handle {
  readonly transport: Transport;
  bytesWritten = 0;
  reading = false;

  constructor(transport: Transport) {
    this.transport = transport;
  }

  get bytesRead(): number {
    return this.transport.bytesRead;
  }

  getsockname(out: object): number {
    Object.assign(out, this.transport.addresses.local);
    return 0;
  }

  getpeername(out: object): number {
    Object.assign(out, this.transport.addresses.remote);
    return 0;
  }

  getAsyncId(): number {
    return this.transport.context.asyncId();
  }

  close(done: () => void = () => {}): void {
    this.transport.close(false, done);
  }

  reset(done: () => void): void {
    this.transport.close(true, done);
  }

  ref(): void {
    this.transport.hold(true);
  }

  unref(): void {
    this.transport.hold(false);
  }

  readStart(): void {}
  readStop(): void {}
  setNoDelay(): void {}
  setKeepAlive(): void {}
}

type Attached = net.Socket & { readonly _handle: Handle | null };
type Done = (error?: Error) => void;
interface Chunk {
  readonly chunk: string | Uint8Array;
  readonly encoding: BufferEncoding;
}

function whenConnected(socket: Attached, done: Done, work: (handle: Handle) => void): void {
  if (socket.connecting) {
    const fail = (): void => done(new Error("Socket closed before the connection was established"));
    socket.once("close", fail).once("connect", () => {
      socket.off("close", fail);
      whenConnected(socket, done, work);
    });
  } else if (socket._handle) work(socket._handle);
  else done(new Error("Socket is closed"));
}

/** Copies the chunks, because the caller may reuse a buffer once the write is done. */
function send(socket: Attached, chunks: readonly Chunk[], done: Done): void {
  whenConnected(socket, done, (handle) => {
    const data = Buffer.concat(
      chunks.map(({ chunk, encoding }) =>
        typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk,
      ),
    );
    handle.bytesWritten += data.length;
    handle.transport.write(data, done);
  });
}

/** These methods would pass native request objects to the handle. */
const STREAM_METHODS = {
  _write(this: Attached, chunk: Chunk["chunk"], encoding: BufferEncoding, done: Done): void {
    send(this, [{ chunk, encoding }], done);
  },
  _writev(this: Attached, chunks: readonly Chunk[], done: Done): void {
    send(this, chunks, done);
  },
  _read(this: Attached): void {
    this._handle?.transport.read();
  },
  _final(this: Attached, done: Done): void {
    whenConnected(this, done, (handle) => {
      handle.transport.shutdown();
      done();
    });
  },
  resetAndDestroy(this: Attached): net.Socket {
    return Object.assign(this, { resetAndClosing: true }).destroy();
  },
};

export function attachTransport(socket: net.Socket, transport: Transport): void {
  if (socket.destroyed) {
    // The socket is reconnecting. Node.js replaces `write` when the peer ends the stream.
    call(socket, "_undestroy");
    Object.assign(socket, { write: net.Socket.prototype.write, _peername: null, _sockname: null });
  }
  Object.assign(socket, STREAM_METHODS, { _handle: new Handle(transport) });
}

/** Puts a server into the listening state. */
export function attachServer(
  server: net.Server,
  address: net.AddressInfo | string,
  hold: (isHolding: boolean) => void,
  close: () => void,
): void {
  const handle = {
    ref: () => hold(true),
    unref: () => hold(false),
    close() {
      hold(false);
      close();
    },
    ...(typeof address === "object" && {
      getsockname: (out: object) => Object.assign(out, address) && 0,
    }),
  };
  Object.assign(server, { _handle: handle }, typeof address === "string" && { _pipeName: address });
  hold(Reflect.get(server, "_unref") !== true);
  trackConnections(server);
  realProcess.nextTick(() => server.listening && server.emit("listening"));
}

interface Parser {
  readonly socket: Attached | null;
}

/**
 * An HTTP server starts a real timer for `headersTimeout` and `requestTimeout`, which read the real clock in native
 * code, so stop it. Its list of connections is ordered by memory address, so sort it.
 */
function trackConnections(server: net.Server): void {
  const setUp = server
    .listeners("listening")
    .find(({ name }) => name === "setupConnectionsTracking");
  if (setUp === undefined) return;
  server.off("listening", setUp as Callable);
  outside(() => {
    setUp.call(server);
    clearInterval(hidden<NodeJS.Timeout>(server, "http.server.connectionsCheckingInterval"));
  });
  Object.assign(hidden<object>(server, "http.server.connections") ?? {}, SORTED_LISTS);
}

/** Node.js never frees a list of connections, so these methods must not be closures that refer to its server. */
const SORTED_LISTS = Object.fromEntries(
  ["all", "idle"].map((name) => [
    name,
    function (this: object): Parser[] {
      const age = ({ socket }: Parser): number => socket?._handle?.getAsyncId() ?? 0;
      const parsers: Parser[] = Object.getPrototypeOf(this)[name].call(this);
      return parsers.sort((a, b) => age(a) - age(b));
    },
  ]),
);

/** Gives a server a new connection, as `net` does. Returns false if the server does not accept it. */
export function acceptOn(server: net.Server, attach: (socket: net.Socket) => void): boolean {
  const own = server as net.Server & {
    _connections: number;
    allowHalfOpen: boolean;
    pauseOnConnect: boolean;
  };
  if (!server.listening || own._connections >= server.maxConnections) return false;
  const socket = new net.Socket({ allowHalfOpen: own.allowHalfOpen });
  attach(socket);
  own._connections++;
  Object.assign(socket, { server, _server: server });
  if (own.pauseOnConnect) socket.pause();
  else socket.read(0);
  server.emit("connection", socket);
  return true;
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

export const HTTP_PATCHES: readonly Patch[] = [
  // The `Date` header comes from a private clock, and is cached with a real timer.
  patchFunction(
    http.ServerResponse.prototype,
    "_storeHeader",
    (_, [line, headers], self, original) => {
      if (!self.sendDate) return original.call(self, line, headers);
      const names: unknown[] = Array.isArray(headers) ? headers.flat() : Object.keys(headers ?? {});
      const hasDate = names.some((name) => String(name).toLowerCase() === "date");
      self.sendDate = false;
      return original.call(
        self,
        hasDate ? line : `${line}Date: ${new Date().toUTCString()}\r\n`,
        headers,
      );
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
export function redirectGlobalAgent(agentOf: (process: SimProcess) => unknown): Patch {
  return patchFunction(http.Agent.prototype, "addRequest", (process, args, self, original) => {
    if (self !== outside(() => http.globalAgent)) return original.apply(self, args);
    const [request] = args;
    request.agent = agentOf(process);
    return request.agent.addRequest(...args);
  });
}
