import type { Socket } from "node:net";
import { z } from "zod";
import type { NodeId } from "../core/ids.ts";
import type { Message } from "./message.ts";
import { parseMessage } from "./parse-message.ts";
import { type Note, onLines, refuse } from "./tcp-lines.ts";

/** A connection is closed if it has not sent its hello by then. */
const HELLO_TIMEOUT_MS = 10_000;

const helloSchema = z.object({ hello: z.string() });

interface IncomingOptions {
  readonly peers: readonly NodeId[];
  readonly onMessage: (message: Message) => void;
  readonly note: Note;
}

/** The first line of every connection between nodes. */
export function helloLine(self: NodeId): string {
  return JSON.stringify({ hello: self });
}

/**
 * Incoming connections from peers, one per peer. They are receive-only. A connection that closes without sending
 * anything, such as a port probe, is not logged.
 */
export class IncomingConnections {
  readonly #options: IncomingOptions;
  readonly #peers: ReadonlySet<NodeId>;
  readonly #current = new Map<NodeId, Socket>();

  constructor(options: IncomingOptions) {
    this.#options = options;
    this.#peers = new Set(options.peers);
  }

  readonly accept = (socket: Socket): void => {
    let from: NodeId | null = null;
    socket.setTimeout(HELLO_TIMEOUT_MS, () => socket.destroy());
    onLines(socket, (line) => {
      if (from === null) from = this.#greet(socket, line);
      else this.#take(socket, from, line);
    });
  };

  /** Returns the peer's ID, or closes the connection and returns null if the hello is invalid. */
  #greet(socket: Socket, line: string): NodeId | null {
    const hello = parseHello(line);
    if (hello === null || !this.#peers.has(hello)) {
      const problem = hello === null ? "no hello" : `a hello from '${hello}', which is not a peer`;
      refuse(socket, problem, line, this.#options.note);
      return null;
    }
    socket.setTimeout(0);
    // A peer that reconnects has abandoned its old connection, so any data still in flight on it is stale.
    this.#current.get(hello)?.destroy();
    this.#current.set(hello, socket);
    return hello;
  }

  #take(socket: Socket, from: NodeId, line: string): void {
    const { note, onMessage } = this.#options;
    const parsed = parseMessage(line);
    if (parsed.kind === "garbage") refuse(socket, parsed.problem, line, note);
    else if (parsed.message.src !== from)
      refuse(
        socket,
        `a message from '${parsed.message.src}' on the connection from ${from}`,
        line,
        note,
      );
    else onMessage(parsed.message);
  }
}

function parseHello(line: string): NodeId | null {
  try {
    return helloSchema.parse(JSON.parse(line)).hello;
  } catch {
    return null;
  }
}
