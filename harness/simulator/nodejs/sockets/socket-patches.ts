// Gives sockets and servers simulated handles, through undocumented parts of `node:net`. `sockets.live.test.ts` runs one
// contract against real and simulated sockets, and shows when a new version of Node.js has changed one of those parts.
import net from "node:net";
import { assertReachable, tcpOf } from "../hosts.ts";
import { call, symbolOf } from "../internals.ts";
import { type Callable, type Patch, patchFunction, type Simulated } from "../patches.ts";
import type { SimProcess } from "../sim-process.ts";
import { MAX_DELAY_MS, SimTimer } from "../timers.ts";
import { useVirtualTimeouts } from "./http-timeouts.ts";
import { ServerHandle } from "./server-handle.ts";
import { openHandles, StreamHandle } from "./stream-handle.ts";

const SET_HANDLE = symbolOf(net.Socket.prototype, "kReinitializeHandle") as symbol;
let idleTimerKey: symbol | undefined;

interface Options {
  readonly host?: string;
  readonly port?: number | string;
  readonly path?: string | null;
  readonly lookup?: unknown;
}

/** Converts the many forms of `connect` and `listen` to options and a callback. */
function normalized(args: unknown[]): [Options, (() => void) | null] {
  return Array.isArray(args[0]) ? (args[0] as never) : call(net, "_normalizeArgs", args);
}

const connect: Simulated = (process, args, socket, original) => {
  const given = normalized(args);
  const [{ host, lookup, path, port }] = given;
  if (socket.destroyed || !socket._handle) {
    Object.assign(socket, { _handle: null, _peername: null });
    if (port !== undefined || path) socket[SET_HANDLE](new StreamHandle(process));
  }
  if (typeof lookup === "function")
    given[0] = { ...given[0], lookup: firstOnly(lookup as Callable) };
  try {
    // The handle checks the address too, but by then the caller's frame has left the stack.
    if (!path && !lookup && Number(port) > 0 && Number(port) < 2 ** 16)
      assertReachable(process, String(host || "localhost"), Number(port));
  } catch (refusal) {
    // Libraries expect a connection to fail with an event.
    process.schedule(1, "dns", () => socket.destroy(refusal));
    return Object.assign(socket, { connecting: true });
  }
  return original.call(socket, given);
};

/** Node.js would create a native handle for each further address. */
function firstOnly(lookup: Callable): Callable {
  return (name, options, done) =>
    lookup(name, options, (error: unknown, found: unknown, family: unknown) =>
      done(error, Array.isArray(found) ? found.slice(0, 1) : found, family),
    );
}

/** A server with a host name binds its port only after a lookup, but the port belongs to the simulation from now on. */
const listen: Simulated = (process, args, server, original) => {
  const [{ path, port }] = normalized(args);
  tcpOf(process).usedPorts.add(`${process.machine.node} ${path ?? Number(port)}`);
  return original.apply(server, args);
};

/** For a Unix socket, the port is -1 and the address is the path. */
const bindAndListen: Simulated = (process, args, server, original) => {
  const [given, port, type, backlog, fd] = args;
  if (typeof fd === "number") process.refuse(`the file descriptor ${fd} as a server's socket`);
  const ip: string = given ?? "0.0.0.0";
  server._handle ??= new ServerHandle(process, port === -1 ? { ip: "", port: ip } : { ip, port });
  useVirtualTimeouts(process, server);
  return original.call(server, ip, port, type, backlog);
};

/** The original validates, and clears the timer. Node.js then refreshes and clears the simulated timer like its own. */
const setIdleTimeout: Simulated = (process, [ms, onTimeout], socket, original) => {
  if (socket.destroyed || !(Number.isFinite(ms) && ms > 0))
    return original.call(socket, ms, onTimeout);
  original.call(
    socket,
    0,
    onTimeout === undefined || typeof onTimeout === "function" ? undefined : onTimeout,
  );
  idleTimerKey ??= symbolOf(socket, "timeout") as symbol;
  const expire = (): void => socket._onTimeout();
  socket[idleTimerKey] = new SimTimer(
    process,
    "timeout",
    expire,
    Math.min(ms, MAX_DELAY_MS),
  ).unref();
  socket.timeout = ms;
  return onTimeout ? socket.once("timeout", onTimeout) : socket;
};

/** The original accepts only a native handle. */
const resetAndDestroy: Simulated = (_, __, socket, original) => {
  if (!(socket._handle instanceof StreamHandle)) return original.call(socket);
  if (socket.connecting) return socket.once("connect", () => socket._reset());
  return socket._reset();
};

/** A pool at the top of the user's file outlives the run, and must not keep connections to nodes that are gone. */
export function destroySockets(client: SimProcess): void {
  for (const { socket } of [...client.local(openHandles)]) {
    socket?.destroy();
    socket?.emit("close", false);
  }
}

export const SOCKET_PATCHES: readonly Patch[] = [
  patchFunction(net.Socket.prototype, "connect", connect),
  patchFunction(net.Socket.prototype, "setTimeout", setIdleTimeout),
  patchFunction(net.Socket.prototype, "resetAndDestroy", resetAndDestroy),
  patchFunction(net.Server.prototype, "listen", listen),
  patchFunction(net.Server.prototype, "_listen2", bindAndListen),
];
