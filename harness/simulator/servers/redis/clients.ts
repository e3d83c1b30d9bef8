import type { Cancel } from "../../../core/time/clock.ts";
import type { Incarnation } from "../../engine/incarnation.ts";
import { SyncSocket } from "../../native/sync-socket.ts";
import type { TcpTimeouts } from "../../tcp/keep-alive.ts";
import type { Connection, ConnectionHandler } from "../connections.ts";
import { settingIn } from "./configuration.ts";
import type { RedisProcess } from "./redis-process.ts";
import { blockingMs, escapes, needsTimers, type Request, RequestReader } from "./requests.ts";

const US_PER_MS = 1_000;
/** The server rounds a timeout up to a millisecond, and ends the wait only after that millisecond. */
const TIMEOUT_SLACK_MS = 2;
/** Longer timeouts would overflow virtual time, and no run lasts that long. */
const MAX_TIMEOUT_MS = 2 ** 40;
/** After a smaller read, the socket's buffer was not full, so the server has written everything. */
const MAYBE_FULL_BYTES = 4_096;
const KEEP_ALIVE = { setting: "tcp-keepalive", defaultSeconds: 300, probes: 3 } as const;
const PUSH = ">".charCodeAt(0);
const ESCAPE_HINT = "The simulator runs one Redis server on its own. Use --on local.";
/** The fields of INFO that describe the real machine, or depend on its speed or on the length of earlier replies to INFO. */
const MACHINE_FIELDS =
  /^(\w*(?:cpu|_rss|rss_|allocator|frag|cow_|used_memory|system_memory|_net_|kbps|recent_max)\w*|mem_\w+|os|executable|config_file|io_thread_\d+|eventloop\w*):.*$/gm;

interface Client {
  readonly connection: Connection;
  readonly socket: SyncSocket;
  /** Requests that the server has not been given yet, because an earlier one blocks. */
  readonly waiting: Request[];
  /** Set from a blocking command until its reply. Cancels the wake-up for its timeout. */
  blocked: Cancel | null;
  expectsInfo: boolean;
}

/**
 * Passes requests to the server and replies to the clients. The server runs only when a client sends something or a
 * timeout is due, so idle virtual time costs nothing.
 */
export class RedisClients {
  readonly #server: RedisProcess;
  readonly #incarnation: Incarnation;
  readonly #afterWork: () => void;
  readonly #clients = new Map<SyncSocket, Client>();
  #runsTimers = false;
  #mayHaveNewKeepAlive = false;

  /** @param afterWork called at the end of each event in which the server ran. */
  constructor(server: RedisProcess, incarnation: Incarnation, afterWork: () => void) {
    this.#server = server;
    this.#incarnation = incarnation;
    this.#afterWork = afterWork;
    incarnation.onExit(() => {
      for (const socket of this.#clients.keys()) socket.close();
    });
  }

  accept(connection: Connection): ConnectionHandler {
    connection.setTimeouts(this.#keepAlive());
    const socket = this.#server.connect();
    if (socket === null) throw new Error("The server has stopped listening");
    const client: Client = { connection, socket, waiting: [], blocked: null, expectsInfo: false };
    const reader = new RequestReader();
    this.#clients.set(socket, client);
    this.#wake();
    return {
      onData: (bytes) => {
        if (!this.#clients.has(socket)) return;
        for (const request of reader.read(bytes)) client.waiting.push(request);
        if (client.waiting.length === 0 || client.blocked) return;
        if (this.#server.catchUp()) this.#collect();
        this.#serve();
      },
      onClose: () => {
        if (this.#remove(client)) this.#wake();
      },
    };
  }

  /** From now on, runs every timer of the server when it is due. */
  runTimers(): void {
    if (this.#runsTimers) return;
    this.#runsTimers = true;
    const tick = (): void => {
      this.#wake();
      this.#incarnation.schedule(this.#untilNextTimerUs(), "server timer", tick);
    };
    this.#incarnation.schedule(this.#untilNextTimerUs(), "server timer", tick);
  }

  /** What the server sets on a new TCP connection. Asking it would show in its statistics, so that is the exception. */
  #keepAlive(): TcpTimeouts | null {
    const { defaultSeconds, probes, setting } = KEEP_ALIVE;
    const value = this.#mayHaveNewKeepAlive
      ? this.#server.setting(setting)
      : settingIn(this.#server.configuration, setting);
    const seconds = Number(value ?? defaultSeconds);
    const intervalMs = 1_000 * Math.max(1, Math.floor(seconds / probes));
    return seconds > 0 ? { idleMs: 1_000 * seconds, intervalMs, probes } : null;
  }

  #wake(): void {
    this.#server.step();
    this.#collect();
    this.#serve();
  }

  /** Sends all requests that can be sent, including those of clients that stop blocking meanwhile. */
  #serve(): void {
    for (let isDone = false; !isDone; ) {
      isDone = true;
      for (const client of this.#clients.values()) {
        if (client.blocked || client.waiting.length === 0) continue;
        this.#sendNext(client);
        isDone = false;
      }
    }
    this.#afterWork();
  }

  /** Ordinary requests go together. The others go alone, so that the next bytes from the server are their reply. */
  #sendNext(client: Client): void {
    const { waiting } = client;
    const special = waiting.findIndex((it) => it.words[0] === "INFO" || blockingMs(it) !== null);
    const batch = waiting.splice(0, special < 0 ? waiting.length : Math.max(special, 1));
    for (const request of batch) {
      if (escapes(request)) this.#incarnation.refuse(`${request.words[0]}`, ESCAPE_HINT);
      if (needsTimers(request)) this.runTimers();
      this.#mayHaveNewKeepAlive ||= request.words.includes("TCP-KEEPALIVE");
    }
    const alone = special === 0 ? batch[0] : undefined;
    const timeoutMs = alone ? blockingMs(alone) : null;
    client.expectsInfo = alone !== undefined && timeoutMs === null;
    if (timeoutMs !== null) client.blocked = this.#wakeAfter(client, timeoutMs);
    let unsent = Buffer.concat(batch.map(({ bytes }) => bytes));
    while (unsent.length > 0 && !this.#server.hasExited) {
      unsent = unsent.subarray(client.socket.writeSome(unsent));
      this.#server.step();
      this.#collect();
    }
  }

  /** If the node's clock was set back, the timeout comes later, at one of the server's own timers. */
  #wakeAfter(client: Client, timeoutMs: number): Cancel {
    if (!(timeoutMs > 0 && timeoutMs < MAX_TIMEOUT_MS)) return () => {};
    const wake = (): void => {
      this.#server.step();
      if (client.blocked === cancel)
        pending = this.#incarnation.schedule(this.#untilNextTimerUs(), "timeout", wake);
      this.#collect();
      this.#serve();
    };
    const delayUs = Math.ceil(timeoutMs + TIMEOUT_SLACK_MS) * US_PER_MS;
    let pending = this.#incarnation.schedule(delayUs, "timeout", wake);
    const cancel = (): void => pending();
    return cancel;
  }

  /** Passes on everything that the server has written. */
  #collect(): void {
    let mayHaveMore = false;
    for (const socket of SyncSocket.readable([...this.#clients.keys()], 0)) {
      const client = this.#clients.get(socket) as Client;
      const bytes = socket.read();
      mayHaveMore ||= bytes.length >= MAYBE_FULL_BYTES;
      if (bytes.length > 0) this.#reply(client, bytes);
      // The server may have closed the connection right after that reply, and only another read shows it.
      if (bytes.length > 0) socket.read();
      if (socket.isEnded && this.#remove(client)) client.connection.close();
    }
    if (!mayHaveMore) return;
    this.#server.step();
    this.#collect();
  }

  #reply(client: Client, bytes: Buffer): void {
    client.connection.send(client.expectsInfo ? withoutMachineFields(bytes) : bytes);
    client.expectsInfo = false;
    // In RESP3, a push can reach a client that still blocks, so its wake-up stays.
    if (bytes[0] !== PUSH) client.blocked?.();
    client.blocked = null;
  }

  #remove(client: Client): boolean {
    client.blocked?.();
    client.socket.close();
    return this.#clients.delete(client.socket);
  }

  #untilNextTimerUs(): number {
    return Math.max(US_PER_MS, this.#server.nextTimerUs - this.#incarnation.machine.nowUs());
  }
}

/** Makes the reply to INFO the same on every machine. */
function withoutMachineFields(reply: Buffer): Buffer {
  const [, type, size, rest = ""] = /^([$=])(\d+)\r\n(.*)$/s.exec(reply.toString("latin1")) ?? [];
  if (type === undefined) return reply;
  const text = rest.slice(0, Number(size)).replace(MACHINE_FIELDS, "$1:0");
  return Buffer.from(`${type}${text.length}\r\n${text}${rest.slice(Number(size))}`, "latin1");
}
