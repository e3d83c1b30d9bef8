import { join } from "node:path";
import { getSystemErrorName } from "node:util";
import { HarnessError } from "../../core/errors.ts";
import { packageRoot } from "../../node/compiled-entry.ts";
import { outside } from "../nodejs/sim-process.ts";
import { compiled, LIBRARY_FLAGS } from "./compile.ts";

/** The functions of sync-io.c. A negative result is an errno. */
type Addon = Readonly<
  Record<
    "connect" | "pair" | "poll" | "receive" | "send" | "exchange" | "close" | "pin",
    (bytes: ArrayBufferView, number: number) => number
  >
>;

const POLLIN = 1;
const POLLOUT = 4;
const EAGAIN = -11;
const WRITE_TIMEOUT_MS = 60_000;
const NOTHING: Buffer = Buffer.alloc(0);
const chunk = Buffer.allocUnsafe(1 << 16);
/** The buffer of `exchange` in sync-io.c. */
const exchanged = Buffer.allocUnsafeSlow(1 << 16);
const EXCHANGED_AT = 8;

let addon: Addon | undefined;

/** @throws HarnessError without a C compiler. */
export function loadSyncIo(): Addon {
  if (addon !== undefined) return addon;
  const module = { exports: {} as Addon };
  const sources = [join(packageRoot(), "harness/simulator/native/sync-io.c")];
  const purpose = "running real programs in the simulator";
  outside(() =>
    process.dlopen(
      module,
      compiled({ name: "sync-io.so", purpose, sources, flags: LIBRARY_FLAGS }),
    ),
  );
  addon = module.exports;
  return addon;
}

let coreUsers = 0;

/**
 * Keeps this thread, and the processes that it starts, on one core. Processes that only take turns switch several
 * times faster there. Returns a function that ends this.
 */
export function shareOneCore(): () => void {
  let isHeld = true;
  if (coreUsers++ === 0) loadSyncIo().pin(NOTHING, 1);
  return () => {
    if (isHeld && --coreUsers === 0) loadSyncIo().pin(NOTHING, 0);
    isHeld = false;
  };
}

/** A Unix socket that never uses the real event loop, so that it works in the middle of a simulated event. */
export class SyncSocket {
  /** Whether a read has reached the end of the stream, or this side has closed the socket. */
  isEnded = false;
  #descriptor: number;
  /** Bytes that arrived during a long write. */
  #early: Buffer[] = [];

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  /** Returns null if no process listens at `path` yet. */
  static connect(path: string): SyncSocket | null {
    const result = loadSyncIo().connect(Buffer.from(path), 0);
    if (result < 0 && /^(ENOENT|ECONNREFUSED|EAGAIN)$/.test(getSystemErrorName(result)))
      return null;
    return new SyncSocket(checked(result, `connect to ${path}`));
  }

  /** Two connected sockets. Pass the descriptor of one to a child process, and then close it. */
  static pair(): readonly [SyncSocket, SyncSocket] {
    const descriptors = new Int32Array(2);
    checked(loadSyncIo().pair(descriptors, 0), "create a pair of sockets");
    const [first = -1, second = -1] = descriptors;
    return [new SyncSocket(first), new SyncSocket(second)];
  }

  /**
   * Waits until at least one socket has bytes or has ended, and returns all such sockets in the given order. Returns none
   * after `timeoutMs` of real time, which may be 0 or a fraction. With no sockets, this is a synchronous sleep.
   */
  static readable(sockets: readonly SyncSocket[], timeoutMs: number): readonly SyncSocket[] {
    const isKnown = (socket: SyncSocket): boolean => socket.isEnded || socket.#early.length > 0;
    const descriptors = sockets.map((socket) => socket.#descriptor);
    const isReady = poll(descriptors, POLLIN, sockets.some(isKnown) ? 0 : timeoutMs);
    return sockets.filter((socket, index) => isReady(index) || isKnown(socket));
  }

  get descriptor(): number {
    return this.#descriptor;
  }

  /** All bytes that have arrived, after waiting up to `timeoutMs` for the first. Empty after a timeout or at the end. */
  read(timeoutMs = 0): Buffer {
    if (timeoutMs > 0) SyncSocket.readable([this], timeoutMs);
    this.#receive();
    const parts = this.#early.splice(0);
    return parts.length > 1 ? Buffer.concat(parts) : (parts[0] ?? NOTHING);
  }

  /** Writes as much as fits without waiting, and returns that number. A peer that has closed discards everything. */
  writeSome(bytes: Uint8Array): number {
    const sent = loadSyncIo().send(bytes, this.#descriptor);
    if (sent === EAGAIN) return 0;
    return sent < 0 ? bytes.length : sent;
  }

  /** Writes all bytes. It keeps receiving meanwhile, because the peer may not read until its own write is done. */
  write(bytes: Uint8Array): void {
    for (let sent = this.writeSome(bytes); sent < bytes.length; ) {
      if (!poll([this.#descriptor], POLLIN | POLLOUT, WRITE_TIMEOUT_MS)(0))
        throw new HarnessError(`A server read nothing for ${WRITE_TIMEOUT_MS / 1_000} s`);
      this.#receive();
      sent += this.writeSome(bytes.subarray(sent));
    }
  }

  /** A {@link SyncSocket.write} and a {@link SyncSocket.read}, usually in one call of the addon. */
  exchange(bytes: Uint8Array, timeoutMs: number): Buffer {
    let unsent = bytes.length;
    if (this.#early.length === 0 && !this.isEnded && EXCHANGED_AT + unsent <= exchanged.length) {
      exchanged.writeInt32LE(unsent, 0);
      exchanged.writeInt32LE(timeoutMs, 4);
      exchanged.set(bytes, EXCHANGED_AT);
      const size = loadSyncIo().exchange(exchanged, this.#descriptor);
      if (size > 0) return Buffer.from(exchanged.subarray(EXCHANGED_AT, EXCHANGED_AT + size));
      unsent = exchanged.readInt32LE(0);
      if (unsent === 0) return this.read();
    }
    this.write(bytes.subarray(bytes.length - unsent));
    return this.read(timeoutMs);
  }

  close(): void {
    if (this.#descriptor >= 0) loadSyncIo().close(NOTHING, this.#descriptor);
    this.#descriptor = -1;
    this.isEnded = true;
  }

  #receive(): void {
    while (!this.isEnded) {
      const size = loadSyncIo().receive(chunk, this.#descriptor);
      if (size > 0) this.#early.push(Buffer.from(chunk.subarray(0, size)));
      else if (size !== EAGAIN) this.isEnded = true;
      if (size < chunk.length) return;
    }
  }
}

/** Returns a function that says whether the descriptor at an index is ready. */
function poll(
  descriptors: readonly number[],
  events: number,
  timeoutMs: number,
): (index: number) => boolean {
  // Each `struct pollfd` is a descriptor, 16 bits of requested events, and 16 bits of returned events.
  const entries = new Int32Array(2 * descriptors.length);
  descriptors.forEach((descriptor, index) => {
    entries[2 * index] = descriptor;
    entries[2 * index + 1] = events;
  });
  checked(loadSyncIo().poll(entries, timeoutMs), "wait for a server");
  return (index) => entries[2 * index + 1] !== events;
}

function checked(result: number, action: string): number {
  if (result < 0) throw new HarnessError(`Could not ${action}: ${getSystemErrorName(result)}`);
  return result;
}
