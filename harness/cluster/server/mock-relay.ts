import { connect, type Socket } from "node:net";
import type { MockServer } from "./mock.ts";

const GREETING = "FAULTLINE MOCK\n";

/**
 * The program of a mock's node on real drivers. The mock's functions live in Faultline's process, which nodes cannot
 * always reach. Faultline therefore connects to the node, and the node joins each caller with one such connection.
 */
export const RELAY_COMMAND: readonly string[] = [
  "node",
  "-e",
  `const waiting = { mock: [], caller: [] };
  require("net").createServer({ noDelay: true }, (socket) => {
    socket.on("error", () => {}).once("data", (first) => {
      const side = first.toString() === ${JSON.stringify(GREETING)} ? "mock" : "caller";
      if (side === "caller") socket.pause().unshift(first);
      waiting[side].push(socket);
      for (const it in waiting) waiting[it] = waiting[it].filter((each) => !each.destroyed);
      if (waiting.mock.length === 0 || waiting.caller.length === 0) return;
      const [mock, caller] = [waiting.mock.shift(), waiting.caller.shift()];
      caller.on("close", () => mock.end()).pipe(mock).on("close", () => caller.end()).pipe(caller);
    });
  }).listen(Number(process.env.PORT), process.env.HOST);`,
];

/** Keeps one spare connection to the relay, and gives it to `server` when a caller arrives, until `signal` aborts. */
export function serveThroughRelay(
  server: MockServer,
  { host, port }: { readonly host: string; readonly port: number },
  signal: AbortSignal,
): void {
  const sockets = new Set<Socket>();
  const openSpare = (): void => {
    if (signal.aborted) return;
    const socket = connect({ host, port, noDelay: true });
    sockets.add(socket);
    socket.on("error", () => {}).on("close", () => sockets.delete(socket));
    socket.write(GREETING);
    socket.once("data", (first) => {
      openSpare();
      // The HTTP parser reads from the socket's handle, so it gets the first bytes as an event.
      server.emit("connection", socket);
      socket.emit("data", first);
    });
  };
  signal.addEventListener("abort", () => {
    for (const socket of sockets) socket.destroy();
  });
  openSpare();
}
