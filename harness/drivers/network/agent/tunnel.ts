import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { finished, PassThrough, type Readable } from "node:stream";
import { eachLine } from "../../../node/line-splitter.ts";

/** Starts each line of a tunnel. No request or reply starts with it. */
export const TUNNEL_MARK = "~";
/** A connection whose receiver does not read is closed when this much is waiting, because the tunnel cannot pause it. */
const BUFFER_LIMIT_BYTES = 64 * 1024 * 1024;

/**
 * One end of a tunnel that carries TCP connections as lines of text, alongside an agent's requests and replies. It opens
 * no port on the node's machine. `kubectl port-forward` would reach only a pod's loopback address, and exit when a
 * connection is refused because the node is down.
 */
export class Tunnel {
  readonly #write: (line: string) => void;
  readonly #sockets = new Map<string, Socket>();
  #count = 0;
  #isClosed = false;

  constructor(write: (line: string) => void) {
    this.#write = write;
  }

  /** Makes the other end connect to `host` and `port`, and joins that connection to `socket`. */
  forward(socket: Socket, host: string, port: number): void {
    const id = `${this.#count++}`;
    this.#send(id, "open", host, port);
    this.#carry(id, socket);
    if (this.#isClosed) socket.destroy();
  }

  /** Receives the tunnel's lines in `input`, and closes when it ends. @returns the other lines. */
  receiveFrom(input: Readable): Readable {
    const others = new PassThrough();
    eachLine(input, (line) =>
      line.startsWith(TUNNEL_MARK) ? this.receive(line) : others.write(`${line}\n`),
    );
    finished(input, { writable: false }, (error) => {
      this.close();
      if (error) others.destroy(error);
      else others.end();
    });
    return others;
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
    this.#isClosed = true;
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

/** A port on this machine's loopback, whose connections go into a tunnel. */
export interface TunnelPort {
  readonly host: string;
  readonly port: number;
  close(): void;
}

export async function openTunnelPort(forward: (socket: Socket) => void): Promise<TunnelPort> {
  const server = createServer({ allowHalfOpen: true }, forward).unref();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { address: host, port } = server.address() as AddressInfo;
  return { host, port, close: () => server.close() };
}
