import type { Socket } from "node:net";
import type { ClientFault } from "../../core/faults/fault-types.ts";

/** Many clients send one request in several writes, so a reset waits for the rest of it. */
const REST_OF_REQUEST_MS = 20;
/** How long the node's side outlives the client's. Some servers cancel a request when its connection closes. */
const LINGER_MS = 500;

export interface ConnectionOptions {
  /** The fault that these bytes from the client get, if any. */
  readonly faultFor: (request: Buffer) => ClientFault | undefined;
  /** A response was dropped, or a request was delivered late. */
  readonly onEffect: (fault: ClientFault) => void;
}

/**
 * Forwards one TCP connection, which gets at most one fault. It knows no protocol: a request is what the client sends,
 * and its response is what the node sends next. Each side receives a prefix of the other's bytes, as TCP guarantees.
 */
export class ProxiedConnection {
  readonly #client: Socket;
  readonly #node: Socket;
  readonly #options: ConnectionOptions;
  readonly #held: Buffer[] = [];
  #fault: ClientFault | undefined;
  #hasDropped = false;
  /** Resolves when the node has responded to the late request, or can no longer do so. */
  #delivery: Promise<unknown> | undefined;

  constructor(client: Socket, node: Socket, options: ConnectionOptions) {
    this.#client = client;
    this.#node = node;
    this.#options = options;
    client.on("data", (bytes: Buffer) => this.#onRequest(bytes));
    client.on("end", () => (this.#isBroken ? this.#disconnect() : node.end()));
    client.on("error", () => {});
    client.on("close", () => (this.#fault ? this.#disconnect() : node.destroySoon()));
    node.on("data", (bytes: Buffer) => this.#onResponse(bytes));
    // After a fault, an orderly end could pass for an empty response.
    node.on("end", () => (this.#isBroken ? this.#disconnect() : client.end()));
    node.on("error", () => reset(client));
  }

  /** Resets the client if the fault keeps it waiting, and resolves once no request is held. */
  async heal(kind: ClientFault["kind"]): Promise<void> {
    if (this.#fault?.kind !== kind) return;
    if (this.#isBroken) this.#disconnect();
    else this.#fault = undefined;
    if (kind === "late-request") await this.#delivery;
  }

  close(): void {
    this.#client.destroy();
    this.#node.destroy();
  }

  get #isBroken(): boolean {
    return this.#hasDropped || this.#held.length > 0;
  }

  #onRequest(bytes: Buffer): void {
    this.#fault ??= this.#options.faultFor(bytes);
    if (this.#fault?.kind !== "late-request") forward(bytes, this.#client, this.#node);
    else if (this.#held.push(bytes) === 1 && this.#fault.connection === "reset")
      setTimeout(() => this.#disconnect(), REST_OF_REQUEST_MS);
  }

  #onResponse(bytes: Buffer): void {
    if (this.#fault?.kind !== "lost-response") forward(bytes, this.#node, this.#client);
    else if (!this.#hasDropped) {
      this.#hasDropped = true;
      this.#options.onEffect(this.#fault);
      if (this.#fault.connection === "reset") this.#disconnect();
    }
  }

  #disconnect(): void {
    reset(this.#client);
    this.#delivery ??= this.#finishWithoutClient();
  }

  async #finishWithoutClient(): Promise<void> {
    const fault = this.#fault;
    const node = this.#node.resume();
    if (fault?.kind === "late-request") {
      await until(node, "close", fault.delayMs);
      if (node.writable && !node.readableEnded && !node.connecting) {
        node.write(Buffer.concat(this.#held));
        this.#options.onEffect(fault);
        await until(node, "data", LINGER_MS);
      }
    }
    setTimeout(() => node.destroy(), LINGER_MS).unref();
  }
}

/** Keeps the backpressure of a slow reader. */
function forward(bytes: Buffer, from: Socket, to: Socket): void {
  if (!to.writable || to.write(bytes)) return;
  from.pause();
  to.once("drain", () => from.resume());
}

/** Node.js cannot reset a socket whose shutdown has begun. */
function reset(socket: Socket): void {
  if (socket.writable) socket.resetAndDestroy();
  else socket.destroy();
}

function until(socket: Socket, event: "close" | "data", timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, timeoutMs);
    socket.once(event, () => resolve(clearTimeout(timer)));
  });
}
