import { connect, type Socket } from "node:net";
import type { NodeId } from "../core/ids.ts";
import type { Random } from "../core/random.ts";
import { helloLine } from "./tcp-incoming.ts";
import type { Note } from "./tcp-lines.ts";
import { LineQueue } from "./tcp-queue.ts";
import { MIN_STALL_CHECKS, StallDetector } from "./tcp-stall-detector.ts";

/** Long enough for one SYN retransmission, which happens after one second. */
const CONNECT_TIMEOUT_MS = 2_000;
const FIRST_RETRY_MS = 50;
const MAX_RETRY_MS = 1_000;
/** A connection that lasted this long resets the reconnect backoff. */
const STABLE_MS = 1_000;
const MAX_STALL_CHECKS = 16;
const WRITE_CHARS = 64 * 1024;
const DROPS_PER_NOTE = 10_000;

interface LinkOptions {
  readonly self: NodeId;
  readonly peer: NodeId;
  readonly host: string;
  readonly port: number;
  readonly random: Random;
  readonly note: Note;
}

/**
 * The outgoing TCP connection to one peer, opened on the first message and reopened whenever it closes. While it is
 * down, messages wait in a bounded queue. Messages in flight may be lost when it breaks, but are never reordered.
 */
export class PeerLink {
  readonly #options: LinkOptions;
  readonly #queue = new LineQueue();
  /** Null while there is no connection. */
  #socket: Socket | null = null;
  #started = false;
  /** Whether the connection is established and accepts more data. */
  #writable = false;
  #stallChecks = MIN_STALL_CHECKS;
  #stalls = new StallDetector(MIN_STALL_CHECKS);
  /** Whether this side closed the last connection because it stalled. */
  #stalled = false;
  #checkedBytes = 0;
  /** Consecutive connection attempts that failed or did not last. */
  #failures = 0;
  #outageNoted = false;
  #droppedCount = 0;

  constructor(options: LinkOptions) {
    this.#options = options;
  }

  send(lines: readonly string[]): void {
    for (const line of lines) this.#countDrops(this.#queue.push(line));
    if (!this.#started) this.#dial();
    this.#pump();
  }

  /** False if everything written so far had been acknowledged at the last check. */
  mayBeWaiting(): boolean {
    return this.#socket !== null && this.#socket.bytesWritten > this.#checkedBytes;
  }

  /** @param unacknowledged the unacknowledged bytes in the kernel's send queue, by local port. */
  check(unacknowledged: ReadonlyMap<number, number>): void {
    const socket = this.#socket;
    if (!socket) return;
    const unacknowledgedBytes = unacknowledged.get(socket.localPort ?? 0) ?? 0;
    const { bytesWritten: writtenBytes, writableLength: unsentBytes } = socket;
    this.#checkedBytes = writtenBytes - unsentBytes - unacknowledgedBytes;
    if (!this.#stalls.check({ writtenBytes, unsentBytes, unacknowledgedBytes })) return;
    this.#options.note("peer-stalled", { peer: this.#options.peer, unacknowledgedBytes });
    this.#stalled = true;
    // Send a reset. After a normal close, the kernel would keep trying to deliver the old bytes.
    socket.resetAndDestroy();
  }

  #dial(): void {
    const { host, port } = this.#options;
    const startedMs = performance.now();
    this.#started = true;
    let failure: Error | null = null;
    // autoSelectFamily allows only 250 ms per address, which is too short on a slowed network.
    const socket = connect({ host, port, noDelay: true, autoSelectFamily: false });
    socket.setTimeout(CONNECT_TIMEOUT_MS, () => socket.destroy(new Error("no answer")));
    socket.on("connect", () => this.#connected(socket));
    socket.on("drain", () => {
      this.#writable = true;
      this.#pump();
    });
    socket.on("error", (error) => {
      failure = error;
    });
    socket.on("close", () => this.#closed(performance.now() - startedMs, failure));
    // The peer sends no data on this connection, but the socket must be read to detect that it has closed.
    socket.on("end", () => socket.destroy()).resume();
  }

  #connected(socket: Socket): void {
    const { self, peer, note } = this.#options;
    socket.setTimeout(0);
    this.#socket = socket;
    this.#adaptStallChecks();
    this.#stalls = new StallDetector(this.#stallChecks);
    this.#checkedBytes = 0;
    this.#outageNoted = false;
    note("peer-connected", { peer, waiting: this.#queue.length, dropped: this.#droppedCount });
    socket.write(`${helloLine(self)}\n`);
    this.#writable = true;
    this.#pump();
  }

  /** If the first reconnect after a stall succeeds, the link was only slow or lossy, so wait longer next time. */
  #adaptStallChecks(): void {
    if (!this.#stalled) return;
    this.#stalled = false;
    this.#stallChecks =
      this.#failures === 0 ? Math.min(MAX_STALL_CHECKS, this.#stallChecks * 2) : MIN_STALL_CHECKS;
  }

  #closed(sinceDialMs: number, failure: Error | null): void {
    const { peer, host, port, random, note } = this.#options;
    if (!this.#outageNoted)
      note("peer-unreachable", { peer, host, port, problem: failure?.message ?? "closed" });
    this.#outageNoted = true;
    this.#failures = this.#socket && sinceDialMs >= STABLE_MS ? 0 : this.#failures + 1;
    this.#socket = null;
    this.#writable = false;
    const delayMs = retryDelayMs(this.#failures, random);
    setTimeout(() => this.#dial(), Math.max(0, delayMs - sinceDialMs));
  }

  #pump(): void {
    const socket = this.#socket;
    while (socket?.writable && this.#writable && this.#queue.length > 0)
      this.#writable = socket.write(this.#queue.take(WRITE_CHARS));
  }

  #countDrops(count: number): void {
    const before = this.#droppedCount;
    this.#droppedCount += count;
    if (Math.ceil(this.#droppedCount / DROPS_PER_NOTE) === Math.ceil(before / DROPS_PER_NOTE))
      return;
    const { peer, note } = this.#options;
    note("peer-queue-full", { peer, dropped: this.#droppedCount });
  }
}

/** The time between the starts of two attempts: exponential backoff, with up to half of it as random jitter. */
export function retryDelayMs(failures: number, random: Random): number {
  const doublings = Math.min(Math.max(0, failures - 1), 10);
  const longestMs = Math.min(MAX_RETRY_MS, FIRST_RETRY_MS * 2 ** doublings);
  return random.between(longestMs / 2, longestMs);
}
