import { connect, type Socket } from "node:net";

/** Starts each line of a tunnel. No request or reply starts with it. */
export const TUNNEL_MARK = "~";
/** A connection whose receiver does not read is closed when this much is waiting, because the tunnel cannot pause it. */
const BUFFER_LIMIT_BYTES = 64 * 1024 * 1024;

/**
 * One end of a tunnel that carries TCP connections as lines of text. It replaces `kubectl port-forward`, which reaches
 * only a pod's loopback address, and exits when a connection is refused because the node is down.
 */
export class Tunnel {
  readonly #write: (line: string) => void;
  readonly #sockets = new Map<string, Socket>();
  #count = 0;

  constructor(write: (line: string) => void) {
    this.#write = write;
  }

  /** Makes the other end connect to `host` and `port`, and joins that connection to `socket`. */
  forward(socket: Socket, host: string, port: number): void {
    const id = `${this.#count++}`;
    this.#send(id, "open", host, port);
    this.#carry(id, socket);
  }

  /** Handles a line from the other end. */
  receive(line: string): void {
    const [id = "", kind, first = "", second] = line.slice(TUNNEL_MARK.length).split(" ");
    const socket = this.#sockets.get(id);
    if (kind === "open")
      this.#carry(id, connect({ host: first, port: Number(second), allowHalfOpen: true }));
    else if (kind === "end") socket?.end();
    else if (kind === "close") socket?.destroySoon();
    else if (kind === "data" && socket) {
      socket.write(Buffer.from(first, "base64"));
      if (socket.writableLength > BUFFER_LIMIT_BYTES) socket.destroy();
    }
  }

  close(): void {
    for (const socket of this.#sockets.values()) socket.destroy();
  }

  #carry(id: string, socket: Socket): void {
    this.#sockets.set(id, socket);
    socket.setNoDelay(true);
    socket.on("data", (chunk: Buffer) => this.#send(id, "data", chunk.toString("base64")));
    socket.on("end", () => this.#send(id, "end"));
    socket.on("error", () => {});
    socket.on("close", () => {
      this.#sockets.delete(id);
      this.#send(id, "close");
    });
  }

  #send(...words: readonly (string | number)[]): void {
    this.#write(`${TUNNEL_MARK}${words.join(" ")}\n`);
  }
}
