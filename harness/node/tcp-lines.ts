import type { Socket } from "node:net";
import type { JsonObject } from "../core/values/json.ts";
import { eachLine } from "./line-splitter.ts";

export type Note = (event: string, detail: JsonObject) => void;

const EXCERPT_CHARS = 200;

/**
 * Calls `onLine` for each incoming line until the socket is destroyed, by the other side or by `onLine`. A final line
 * without a newline is incomplete and is dropped.
 */
export function onLines(socket: Socket, onLine: (line: string) => void): void {
  eachLine(socket, (line) => {
    if (!socket.destroyed) onLine(line);
  });
  // A "close" event follows every error, and the reason does not matter here.
  socket.on("error", () => {});
}

/** Closes a connection after a protocol violation, because its later data cannot be trusted either. */
export function refuse(socket: Socket, problem: string, line: string, note: Note): void {
  const excerpt = line.length <= EXCERPT_CHARS ? line : `${line.slice(0, EXCERPT_CHARS)}...`;
  note("bad-input", { problem, from: socket.remoteAddress ?? null, line: excerpt });
  socket.destroy();
}
