import { AsyncResource } from "node:async_hooks";
import net from "node:net";
import os from "node:os";
import { ANY, assertReachable, hostNamed, ipOf, LOOPBACK, tcpOf, usedPorts } from "./hosts.ts";
import {
  type Addresses,
  acceptOn,
  attachServer,
  attachTransport,
  normalizedArguments,
  releaseParsers,
  type Transport,
} from "./internals.ts";
import { type Patch, patchFunction, type Simulated } from "./patches.ts";
import type { SimProcess } from "./sim-process.ts";
import type { End, EndListener, Port } from "./tcp.ts";
import { SimTimer } from "./timers.ts";

function systemError(code: string, syscall: string, address?: string, port?: Port): Error {
  const errno = -(Reflect.get(os.constants.errno, code) ?? 0);
  if (address === undefined)
    return Object.assign(new Error(`${syscall} ${code}`), { errno, code, syscall });
  const error = new Error(`${syscall} ${code} ${address}:${port}`);
  return Object.assign(error, { errno, code, syscall, address, port });
}

const idleTimers = new WeakMap<net.Socket, SimTimer>();

/** Connects a real `net.Socket` to one end of a simulated connection. */
class SimSocket implements EndListener, Transport {
  readonly addresses: Addresses;
  readonly context = new AsyncResource("SimulatedSocket");
  bytesRead = 0;
  readonly #process: SimProcess;
  readonly #socket: net.Socket;
  readonly #end: End;
  #isHolding = false;
  #isClosed = false;
  #unconsumedBytes = 0;
  #afterDrain: (() => void) | null = null;

  constructor(process: SimProcess, socket: net.Socket, end: End) {
    const tcp = tcpOf(process);
    const { from, to } = end.link;
    const at = (host: string, port: Port): net.AddressInfo => ({
      address: from === to ? "127.0.0.1" : ipOf(tcp, host),
      family: "IPv4",
      port: Number(port) || 0,
    });
    this.addresses = { local: at(from, end.localPort), remote: at(to, end.remotePort) };
    this.#process = process;
    this.#socket = socket;
    this.#end = end;
    end.listener = this;
    end.onRelease = () => releaseParsers(socket);
    this.hold(true);
    attachTransport(socket, this);
    if (process.isClient) process.local(openSockets).add(socket);
  }

  hold(isHolding: boolean): void {
    const holds = isHolding && !this.#isClosed;
    this.#process.holds += Number(holds) - Number(this.#isHolding);
    this.#isHolding = holds;
  }

  write(data: Buffer, done: () => void): void {
    this.#touch();
    if (this.#end.write(data)) done();
    else this.#afterDrain = done;
  }

  read(): void {
    this.#end.consumed(this.#unconsumedBytes);
    this.#unconsumedBytes = 0;
  }

  shutdown(): void {
    this.#end.shutdown();
  }

  close(withReset: boolean, done: () => void): void {
    this.#isClosed = true;
    this.hold(false);
    idleTimers.get(this.#socket)?.close();
    this.#end.listener = null;
    this.#end.close(withReset);
    if (this.#process.isClient) this.#process.local(openSockets).delete(this.#socket);
    this.#process.schedule(1, "close", () => {
      this.onDrain();
      done();
    });
  }

  onConnect(): void {
    const socket = this.#socket;
    this.#touch();
    Object.assign(socket, { connecting: false });
    this.context.runInAsyncScope(() => {
      socket.emit("connect");
      socket.emit("ready");
      if (!socket.isPaused()) socket.read(0);
    });
  }

  onData(data: Buffer): void {
    this.#touch();
    this.bytesRead += data.length;
    this.#unconsumedBytes += data.length;
    if (this.context.runInAsyncScope(this.#socket.push, this.#socket, data)) this.read();
  }

  onEnd(): void {
    this.context.runInAsyncScope(() => {
      this.#socket.push(null);
      this.#socket.read(0);
    });
  }

  onError(code: string): void {
    const { address, port } = this.addresses.remote;
    const error =
      code === "ECONNREFUSED"
        ? systemError(code, "connect", address, port)
        : systemError(code, code === "EPIPE" ? "write" : "read");
    this.context.runInAsyncScope(() => this.#socket.destroy(error));
  }

  onDrain(): void {
    const done = this.#afterDrain;
    this.#afterDrain = null;
    done?.();
  }

  #touch(): void {
    idleTimers.get(this.#socket)?.refresh();
  }
}

function openSockets(): Set<net.Socket> {
  return new Set();
}

/** A pool at the top of the user's file outlives the run, and must not keep connections to nodes that are gone. */
export function destroySockets(client: SimProcess): void {
  for (const socket of [...client.local(openSockets)]) {
    socket.destroy();
    socket.emit("close", false);
  }
}

const connect: Simulated = (process, args, socket: net.Socket) => {
  const [{ host, path, port, onread }, onConnect] = normalizedArguments(args);
  if (onread) process.refuse("the onread option of net.Socket");
  const target = path ?? Number(port);
  const node = assertReachable(process, path ? "localhost" : host || "localhost", target);
  if (onConnect) socket.once("connect", onConnect);
  new SimSocket(process, socket, tcpOf(process).connect(process, node, target));
  Object.assign(socket, { connecting: true });
  return socket;
};

const listen: Simulated = (process, args, server: net.Server) => {
  const [{ host = "", path, port: given, signal }, onListening] = normalizedArguments(args);
  const tcp = tcpOf(process);
  const { node } = process.machine;
  const port = path ?? (Number(given) || tcp.freePort(node));
  const isLoopback = LOOPBACK.test(host);
  const address = isLoopback ? "127.0.0.1" : ANY.test(host) ? "0.0.0.0" : ipOf(tcp, node);
  if (onListening) server.once("listening", onListening);
  const problem =
    hostNamed(process, host) !== node
      ? "EADDRNOTAVAIL"
      : tcp.listenerAt(node, port) && "EADDRINUSE";
  if (problem) {
    queueMicrotask(() => server.emit("error", systemError(problem, "listen", address, port)));
    return server;
  }
  const context = new AsyncResource("SimulatedServer");
  const accept = (end: End): void =>
    context.runInAsyncScope(() => {
      if (!acceptOn(server, (socket) => new SimSocket(process, socket, end))) end.close(true);
    });
  // Other nodes can connect even to a loopback address, as they can when local nodes share one network.
  const close = tcp.listen(port, { process, accept });
  let isHolding = false;
  const hold = (holds: boolean): void => {
    process.holds += Number(holds) - Number(isHolding);
    isHolding = holds;
  };
  process.local(usedPorts).add(port);
  attachServer(server, path ?? { address, family: "IPv4", port: Number(port) }, hold, close);
  signal?.addEventListener("abort", () => server.close(), { once: true });
  return server;
};

const setIdleTimeout: Simulated = (process, [ms, onTimeout], socket: net.Socket) => {
  if (socket.destroyed) return socket;
  Object.assign(socket, { timeout: ms });
  idleTimers.get(socket)?.close();
  if (ms > 0) {
    idleTimers.set(
      socket,
      new SimTimer(process, "timeout", () => socket.emit("timeout"), ms).unref(),
    );
    if (onTimeout) socket.once("timeout", onTimeout);
  } else if (onTimeout) socket.removeListener("timeout", onTimeout);
  return socket;
};

export const SOCKET_PATCHES: readonly Patch[] = [
  patchFunction(net.Socket.prototype, "connect", connect),
  patchFunction(net.Socket.prototype, "setTimeout", setIdleTimeout),
  patchFunction(net.Server.prototype, "listen", listen),
];
