import { connect, type Socket } from "node:net";
import type { NodeId } from "../../core/ids.ts";
import { LineSplitter } from "../../node/line-splitter.ts";
import type { Message } from "../../node/message.ts";
import { parseMessage } from "../../node/parse-message.ts";

export interface ClientLinkOptions {
  readonly node: NodeId;
  readonly host: string;
  readonly port: number;
  /** Sent first on every connection until the node has responded to it. */
  readonly initLine: string;
  readonly isInitReply: (message: Message) => boolean;
  readonly onMessage: (message: Message, line: string) => void;
  readonly onBadOutput: (lineNumber: number, problem: string, line: string) => void;
}

/** The buffer limit for a node that does not read. Further writes are refused. */
const QUEUE_LIMIT_BYTES = 64 * 1024 * 1024;
/** The retry interval during startup, which usually takes only a few attempts. */
const FIRST_DIAL_EVERY_MS = 10;
const REDIAL_MS = 100;
/** The "malformed-request" error code, which an initialized node returns for a second `init`. */
const ALREADY_STARTED = 12;

/** The single connection that carries all client messages to one incarnation of a node. It reconnects until closed. */
export class ClientLink {
  readonly #options: ClientLinkOptions;
  /** Resolves when the node accepts `init` and rejects when it refuses. Stays pending while the node is silent. */
  readonly ready: Promise<void>;
  #settleReady: { readonly resolve: () => void; readonly reject: (why: Error) => void };
  #isReady = false;
  #initsSent = 0;
  #socket: Socket | null = null;
  #isConnected = false;
  #redial: NodeJS.Timeout | undefined;
  #batch = "";
  #isClosed = false;

  constructor(options: ClientLinkOptions) {
    this.#options = options;
    const { promise, resolve, reject } = withResolvers();
    this.ready = promise;
    this.ready.catch(() => {});
    this.#settleReady = { resolve, reject };
    this.#dial();
  }

  /** Queues a line, or returns false if it cannot. Lines queued in the same tick are written together. */
  write(line: string): boolean {
    const socket = this.#socket;
    if (!this.#isReady || !this.#isConnected || !socket) return false;
    if (this.#batch.length + socket.writableLength > QUEUE_LIMIT_BYTES) return false;
    if (this.#batch === "") queueMicrotask(() => this.#writeBatch(socket));
    this.#batch += `${line}\n`;
    return true;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#redial);
    this.#socket?.destroy();
  }

  #writeBatch(socket: Socket): void {
    const batch = this.#batch;
    this.#batch = "";
    if (socket.writable) socket.write(batch);
  }

  /** A published port can be open before the node listens. Such a connection closes immediately and is retried. */
  #dial(): void {
    const { host, port, initLine } = this.#options;
    const socket = connect({ host, port, noDelay: true });
    this.#socket = socket;
    socket.setEncoding("utf8");
    const splitter = new LineSplitter((line, lineNumber) => this.#onLine(line, lineNumber));
    socket.on("data", (chunk: string) => splitter.push(chunk));
    socket.on("error", () => {});
    socket.once("connect", () => {
      this.#isConnected = true;
      if (this.#isReady) return;
      this.#initsSent++;
      socket.write(`${initLine}\n`);
    });
    socket.once("close", () => {
      this.#isConnected = false;
      this.#socket = null;
      if (this.#isClosed) return;
      const delayMs = this.#isReady ? REDIAL_MS : FIRST_DIAL_EVERY_MS;
      this.#redial = setTimeout(() => this.#dial(), delayMs);
    });
  }

  #onLine(line: string, lineNumber: number): void {
    const { isInitReply, onMessage, onBadOutput } = this.#options;
    const parsed = parseMessage(line);
    if (parsed.kind === "garbage") onBadOutput(lineNumber, parsed.problem, line);
    else if (!this.#isReady && isInitReply(parsed.message)) this.#onInitReply(parsed.message);
    else onMessage(parsed.message, line);
  }

  #onInitReply({ body }: Message): void {
    const isRepeated = this.#initsSent > 1 && body.code === ALREADY_STARTED;
    if (body.type === "init_ok" || isRepeated) {
      this.#isReady = true;
      this.#settleReady.resolve();
    } else
      this.#settleReady.reject(new Error(`it responded to 'init' with ${JSON.stringify(body)}`));
  }
}

function withResolvers() {
  let resolve = (): void => {};
  let reject = (_why: Error): void => {};
  const promise = new Promise<void>((onResolve, onReject) => {
    resolve = onResolve;
    reject = onReject;
  });
  return { promise, resolve, reject };
}
