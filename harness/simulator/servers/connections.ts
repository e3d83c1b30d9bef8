import { createServer, type Socket } from "node:net";
import { isDeepStrictEqual } from "node:util";
import { deriveSeed, drawBelow } from "../../core/random.ts";
import type { Incarnation } from "../engine/incarnation.ts";
import { StreamHandle } from "../nodejs/sockets/stream-handle.ts";
import type { TcpTimeouts } from "../tcp/keep-alive.ts";

/** A response waits this long, so a crash can fall between a commit and its acknowledgment. */
const RESPONSE_US = { least: 100, spread: 900 } as const;

/** The server's end of a connection. */
export interface Connection {
  readonly addresses: Pick<Socket, "localAddress" | "localPort" | "remoteAddress" | "remotePort">;
  /** Null turns keep-alive probes off. Until the first call, the connection has Linux's defaults. */
  setTimeouts(timeouts: TcpTimeouts | null): void;
  send(bytes: Buffer): void;
  close(): void;
}

/** What a server does with one connection. Bytes arrive in arbitrary chunks. */
export interface ConnectionHandler {
  onData(bytes: Buffer): void;
  /** The connection has ended, for whatever reason except the exit of the node. */
  onClose(): void;
}

/** Listens on the node's simulated port, and delays each response by a time that the seed chooses. */
export function acceptConnections(
  incarnation: Incarnation,
  port: number,
  accept: (connection: Connection) => ConnectionHandler,
): void {
  const seed = deriveSeed(incarnation.seed, "responses");
  let count = 0;
  const later = (run: () => void): void => {
    const delayUs = RESPONSE_US.least + drawBelow(seed, count++, RESPONSE_US.spread);
    incarnation.schedule(delayUs, "response", run);
  };
  createServer((socket) => {
    socket.setKeepAlive(true);
    const handler = accept(connectionOf(socket, later));
    socket.on("data", (bytes) => handler.onData(bytes));
    socket.on("error", () => {}).on("close", () => handler.onClose());
  }).listen(port);
}

function connectionOf(socket: Socket, later: (run: () => void) => void): Connection {
  const unsent: Buffer[] = [];
  const flush = (): void => {
    const bytes = Buffer.concat(unsent.splice(0));
    if (bytes.length > 0 && socket.writable) socket.write(bytes);
  };
  let current: TcpTimeouts | null | undefined;
  return {
    addresses: socket,
    setTimeouts(timeouts) {
      if (!isDeepStrictEqual(timeouts, current)) StreamHandle.setTimeouts(socket, timeouts);
      current = timeouts;
    },
    send(bytes) {
      if (unsent.push(bytes) === 1) later(flush);
    },
    close() {
      flush();
      socket.end();
    },
  };
}
