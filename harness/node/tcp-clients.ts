import type { Socket } from "node:net";
import type { Message } from "./message.ts";
import type { Output } from "./node-runtime.ts";
import { parseMessage } from "./parse-message.ts";
import { type Note, onLines, refuse } from "./tcp-lines.ts";

/** A connection is closed if the client leaves this much data unread, to keep memory bounded. */
const UNREAD_LIMIT_BYTES = 64 * 1024 * 1024;

/** All connections on the client port. Several clients can share one connection. */
export class ClientConnections {
  readonly #onMessage: (message: Message) => void;
  readonly #note: Note;
  readonly #open = new Set<Socket>();
  /** The connection that each client ID used last. */
  readonly #lastSockets = new Map<string, Socket>();

  constructor(onMessage: (message: Message) => void, note: Note) {
    this.#onMessage = onMessage;
    this.#note = note;
  }

  readonly accept = (socket: Socket): void => {
    this.#open.add(socket);
    socket.on("close", () => this.#open.delete(socket));
    onLines(socket, (line) => this.#take(socket, line));
  };

  /**
   * Sends each message on the connection that its client used last, or drops it if that connection is closed. A message
   * for an unknown client goes to all connections, because a peer may have forwarded the request.
   * @returns the destinations that are not client IDs.
   */
  send(outputs: readonly Output[]): readonly string[] {
    const unknown: string[] = [];
    const texts = new Map<Socket, string>();
    for (const { dest, line } of outputs) {
      if (!isClientId(dest)) unknown.push(dest);
      else
        for (const socket of this.#connectionsOf(dest))
          texts.set(socket, `${texts.get(socket) ?? ""}${line}\n`);
    }
    for (const [socket, text] of texts) write(socket, text);
    return unknown;
  }

  /** Writes a line to every connection. Returns false if there are no connections. */
  broadcast(line: string): boolean {
    for (const socket of this.#open) write(socket, `${line}\n`);
    return this.#open.size > 0;
  }

  #take(socket: Socket, line: string): void {
    const parsed = parseMessage(line);
    if (parsed.kind === "garbage") refuse(socket, parsed.problem, line, this.#note);
    else if (!isClientId(parsed.message.src))
      refuse(socket, "not from a client (client IDs start with c)", line, this.#note);
    else {
      this.#lastSockets.set(parsed.message.src, socket);
      this.#onMessage(parsed.message);
    }
  }

  #connectionsOf(client: string): Iterable<Socket> {
    const socket = this.#lastSockets.get(client);
    if (!socket) return this.#open;
    return socket.destroyed ? [] : [socket];
  }
}

function isClientId(id: string): boolean {
  return id.startsWith("c");
}

function write(socket: Socket, text: string): void {
  socket.write(text);
  if (socket.writableLength > UNREAD_LIMIT_BYTES) socket.destroy();
}
