import { AsyncResource } from "node:async_hooks";
import { isIPv6, type Socket } from "node:net";
import { getSystemErrorMap } from "node:util";
import { MAX_READ_BYTES } from "../../tcp/chunks.ts";
import { End } from "../../tcp/end.ts";
import { libuvTimeouts, type TcpTimeouts } from "../../tcp/keep-alive.ts";
import { type Address, ANY, LOOPBACK } from "../../tcp/tcp.ts";
import { assertReachable, tcpOf } from "../hosts.ts";
import { call, hidden, releaseParsers } from "../internals.ts";
import { outside, type SimProcess } from "../sim-process.ts";

const ERRNOS = new Map([...getSystemErrorMap()].map(([errno, [code]]) => [code, errno]));

/** The negative number by which libuv reports an error such as `EPIPE`. */
export function errnoOf(code: string): number {
  return ERRNOS.get(code) as number;
}

/** The array through which handles pass their results to `node:net`, and the indexes into it. */
interface StreamBinding {
  readonly streamBaseState: Int32Array;
  readonly kReadBytesOrError: number;
  readonly kArrayBufferOffset: number;
  readonly kBytesWritten: number;
  readonly kLastWriteWasAsync: number;
}

let binding: StreamBinding | undefined;

interface Request {
  oncomplete?(status: number, ...details: unknown[]): void;
}

/** The handles that a process has not closed. */
export function openHandles(): Set<StreamHandle> {
  return new Set();
}

/** Returns the error for an address that the process cannot bind, or 0. */
export function bindError(process: SimProcess, address: Address): number {
  const tcp = tcpOf(process);
  const { node } = process.machine;
  const { ip } = address;
  if (!ANY.test(ip) && !LOOPBACK.test(ip) && ip !== tcp.ipOf(node)) return errnoOf("EADDRNOTAVAIL");
  return tcp.isInUse(node, address) ? errnoOf("EADDRINUSE") : 0;
}

/** Fills `out` as `getsockname` does. A Unix socket has no such address. */
export function describe(address: Address | null | undefined, out: object): number {
  if (!address) return errnoOf("ENOTCONN");
  const { ip, port } = address;
  if (ip !== "") Object.assign(out, { address: ip, family: isIPv6(ip) ? "IPv6" : "IPv4", port });
  return 0;
}

/**
 * Takes the place of the native handle of a `net.Socket`, so that all of Node.js's own code runs above it. The public
 * members are the undocumented interface that `node:net` uses, and behave as libuv's streams do.
 */
export class StreamHandle {
  /** Set by `node:net`. With a user's buffer, it returns the buffer for the next read. */
  onread: (buffer?: ArrayBufferLike) => Uint8Array | undefined = () => undefined;
  reading = false;
  bytesRead = 0;
  bytesWritten = 0;
  readonly #process: SimProcess;
  readonly #context = new AsyncResource("SimulatedSocket");
  readonly #binding: StreamBinding;
  #end: End | null = null;
  #bound: Address | null = null;
  #userBuffer: Uint8Array | null = null;
  #connect: Request | null = null;
  /** A write that did not fit into the kernel's buffer. A stream starts no other until it completes. */
  #write: { readonly request: Request; rest: Buffer } | null = null;
  #isReading = false;
  #isReferenced = true;
  #isHolding = false;
  #isClosed = false;
  #isPolling = false;
  /** The event in which the handle last started to wait for something. */
  #waitsSince = 0;

  /** @param end the connection, if a server accepted it. */
  constructor(process: SimProcess, end?: End) {
    binding ??= outside(() => call<StreamBinding>(globalThis.process, "binding", "stream_wrap"));
    this.#binding = binding;
    this.#process = process;
    process.local(openHandles).add(this);
    if (end) this.#use(end);
  }

  /** Sets the options that a third-party server uses and `node:net` lacks. */
  static setTimeouts(socket: Socket & { _handle?: unknown }, timeouts: TcpTimeouts | null): void {
    if (socket._handle instanceof StreamHandle) socket._handle.#end?.keepAlive.set(timeouts);
  }

  get socket(): Socket | undefined {
    return hidden<Socket>(this, "owner_symbol");
  }

  get writeQueueSize(): number {
    return this.#write?.rest.length ?? 0;
  }

  bind(ip: string, port: number): number {
    this.#bound = { ip, port: port || 0 };
    return bindError(this.#process, this.#bound);
  }

  bind6(ip: string, port: number): number {
    return this.bind(ip, port);
  }

  /** Without a port, `name` is the path of a Unix socket. */
  connect(request: Request, name: string, port?: number): number {
    const tcp = tcpOf(this.#process);
    const { node } = this.#process.machine;
    const remote = port === undefined ? { ip: "", port: name } : { ip: name, port };
    const link = tcp.links.between(node, assertReachable(this.#process, remote.ip, remote.port));
    const ownIp = LOOPBACK.test(name) || ANY.test(name) ? "127.0.0.1" : tcp.ipOf(node);
    const ip = this.#bound && !ANY.test(this.#bound.ip) ? this.#bound.ip : ownIp;
    const local = { ip: remote.ip && ip, port: this.#bound?.port || tcp.freePort(node) };
    this.#connect = request;
    this.#use(new End(tcp, { link, local, remote })).connect(this.#process);
    this.#update();
    return 0;
  }

  connect6(request: Request, ip: string, port: number): number {
    return this.connect(request, ip, port);
  }

  readStart(): number {
    this.#isReading = true;
    this.#update();
    return 0;
  }

  readStop(): number {
    this.#isReading = false;
    this.#update();
    return 0;
  }

  useUserBuffer(buffer: Uint8Array): void {
    this.#userBuffer = buffer;
  }

  /** Copies the data, because the caller may reuse a buffer once the write is done. */
  writeBuffer(request: Request, data: Uint8Array): number {
    return this.#send(request, Buffer.from(data));
  }

  writeUtf8String(request: Request, text: string): number {
    return this.#send(request, Buffer.from(text));
  }

  writeLatin1String(request: Request, text: string): number {
    return this.#send(request, Buffer.from(text, "latin1"));
  }

  writeAsciiString(request: Request, text: string): number {
    return this.writeLatin1String(request, text);
  }

  writeUcs2String(request: Request, text: string): number {
    return this.#send(request, Buffer.from(text, "ucs2"));
  }

  /** Unless all chunks are buffers, each is followed by its encoding. */
  writev(request: Request, chunks: readonly (Uint8Array | string)[], allBuffers: boolean): number {
    const buffers: Uint8Array[] = [];
    for (let at = 0; at < chunks.length; at += allBuffers ? 1 : 2) {
      const chunk = chunks[at] as Uint8Array | string;
      const encoding = chunks[at + 1] as BufferEncoding;
      buffers.push(typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk);
    }
    return this.#send(request, Buffer.concat(buffers));
  }

  shutdown(request: Request): number {
    if (this.#end === null) return errnoOf("ENOTCONN");
    this.#defer("pending", () => {
      this.#end?.shutdown();
      request.oncomplete?.(0);
    });
    return 0;
  }

  close(done?: () => void): void {
    if (this.#isClosed) return;
    const write = this.#write;
    this.#isClosed = true;
    this.#end?.report("close");
    this.#end?.close();
    this.#process.local(openHandles).delete(this);
    this.#update();
    // Close callbacks run in reverse order.
    this.#defer("close", () => done?.());
    if (write) this.#defer("close", () => write.request.oncomplete?.(errnoOf("ECANCELED")));
  }

  reset(done: () => void): number {
    this.#end?.close(true);
    this.close(done);
    return 0;
  }

  setKeepAlive(isEnabled: boolean, idleSeconds: number): number {
    this.#end?.keepAlive.set(isEnabled ? libuvTimeouts(idleSeconds) : null);
    return 0;
  }

  /** Nagle's algorithm is not simulated. */
  setNoDelay(): number {
    return 0;
  }

  getsockname(out: object): number {
    return describe(this.#end?.local ?? this.#bound, out);
  }

  getpeername(out: object): number {
    return describe(this.#end?.remote, out);
  }

  getAsyncId(): number {
    return this.#context.asyncId();
  }

  ref(): void {
    this.#isReferenced = true;
    this.#update();
  }

  unref(): void {
    this.#isReferenced = false;
    this.#update();
  }

  hasRef(): boolean {
    return this.#isReferenced;
  }

  #use(end: End): End {
    this.#end = end;
    end.onChange = (causedIn) => {
      if (this.#isPolling || !this.#nextCallback()) return;
      this.#isPolling = true;
      this.#process.loop.deliver("poll", Math.max(causedIn, this.#waitsSince), this.#poll);
    };
    end.onRelease = () => this.socket && releaseParsers(this.socket);
    return end;
  }

  #send(request: Request, data: Buffer): number {
    const { kBytesWritten, kLastWriteWasAsync, streamBaseState } = this.#binding;
    const end = this.#end;
    streamBaseState[kBytesWritten] = data.length;
    streamBaseState[kLastWriteWasAsync] = 0;
    if (end === null || end.error) return errnoOf(end?.error ?? "EBADF");
    const { room } = end;
    this.bytesWritten += data.length;
    end.write(data.length <= room ? data : data.subarray(0, room));
    if (data.length <= room) return 0;
    streamBaseState[kLastWriteWasAsync] = 1;
    this.#write = { request, rest: data.subarray(room) };
    this.#update();
    return 0;
  }

  /** As in libuv, a socket keeps its process alive only while it reads or has a request in progress. */
  #update(): void {
    const process = this.#process;
    const isBusy = this.#connect !== null || this.#write !== null;
    const holds = !this.#isClosed && (isBusy || (this.#isReading && this.#isReferenced));
    process.holds += Number(holds) - Number(this.#isHolding);
    this.#isHolding = holds;
    this.#waitsSince = process.simulation.world.eventCount;
    if (this.#isPolling || !this.#nextCallback()) return;
    this.#isPolling = true;
    process.loop.defer("poll", this.#poll);
  }

  #defer(phase: "pending" | "close", run: () => void): void {
    this.#process.holds++;
    this.#process.loop.defer(phase, () => {
      this.#process.holds--;
      this.#context.runInAsyncScope(run);
    });
  }

  readonly #poll = (): void => {
    try {
      const callback = this.#nextCallback();
      if (callback) this.#context.runInAsyncScope(callback, this, this.#end as End);
    } finally {
      this.#isPolling = false;
      this.#update();
    }
  };

  #nextCallback(): ((end: End) => void) | null {
    const end = this.#end;
    if (end === null || this.#isClosed) return null;
    if (this.#connect) return end.isConnected || end.error ? this.#onConnected : null;
    if (this.#isReading && (end.hasData || end.hasReceivedFin || end.error))
      return this.#onReadable;
    return this.#write && (end.room > 0 || end.error) ? this.#onWritable : null;
  }

  #onConnected(end: End): void {
    const { error, isConnected, remote } = end;
    if (error && !isConnected) end.report(error);
    const request = this.#connect as Request;
    this.#connect = null;
    const code = error === "ECONNREFUSED" && remote.ip === "" ? "ENOENT" : error;
    request.oncomplete?.(code && !isConnected ? errnoOf(code) : 0, this, request, true, true);
  }

  #onReadable(end: End): void {
    const { kArrayBufferOffset, kReadBytesOrError, streamBaseState } = this.#binding;
    if (!end.hasData) {
      this.#isReading = false;
      end.report(end.hasReceivedFin ? "closed" : (end.error ?? "closed"));
      streamBaseState[kReadBytesOrError] = errnoOf(end.hasReceivedFin ? "EOF" : `${end.error}`);
      this.onread();
      return;
    }
    const target =
      this.#userBuffer ?? Buffer.allocUnsafeSlow(Math.min(end.available, MAX_READ_BYTES));
    const length = end.read(target);
    this.bytesRead += length;
    streamBaseState[kReadBytesOrError] = length;
    streamBaseState[kArrayBufferOffset] = 0;
    this.#userBuffer = this.onread(target.buffer) ?? this.#userBuffer;
  }

  #onWritable(end: End): void {
    const write = this.#write as { request: Request; rest: Buffer };
    const { room } = end;
    end.write(write.rest.subarray(0, room));
    write.rest = write.rest.subarray(room);
    if (write.rest.length > 0 && !end.error) return;
    this.#write = null;
    write.request.oncomplete?.(end.error ? errnoOf(end.error) : 0);
  }
}
