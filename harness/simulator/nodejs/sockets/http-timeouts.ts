// An HTTP server checks `headersTimeout` and `requestTimeout` with a real timer, and reads the real clock in native
// code. This file moves both to virtual time, through undocumented parts of `node:http`.
import type { IncomingMessage } from "node:http";
import type { Server, Socket } from "node:net";
import { call, hidden, symbolOf } from "../internals.ts";
import type { Callable } from "../patches.ts";
import { outside, running, type SimProcess } from "../sim-process.ts";
import { SimTimer } from "../timers.ts";

const US_PER_MS = 1_000;
/** The index of a parser's callback for the first byte of a message. */
const ON_MESSAGE_BEGIN = 0;

interface Parser {
  readonly socket: (Socket & { readonly _handle: { getAsyncId(): number } | null }) | null;
  readonly incoming: IncomingMessage | null;
}

/** When the current request of each connection began, or the connection itself if it has had none. */
const requestStartsUs = new WeakMap<object, number>();

/** Call this before a server emits `listening`. It does nothing unless that is an HTTP server's first time. */
export function useVirtualTimeouts(process: SimProcess, server: Server): void {
  const setUp = server
    .listeners("listening")
    .find(({ name }) => name === "setupConnectionsTracking");
  if (setUp === undefined) return;
  server.off("listening", setUp as Callable).prependListener("listening", () => {
    outside(() => setUp.call(server));
    const key = symbolOf(server, "http.server.connectionsCheckingInterval") as symbol;
    const real = Reflect.get(server, key);
    const { _onTimeout: check, _repeat: everyMs } = real;
    outside(() => clearInterval(real));
    Reflect.set(server, key, new SimTimer(process, "interval", check, everyMs).unref());
    Object.assign(hidden<object>(server, "http.server.connections") ?? {}, CONNECTION_LIST);
  });
}

/** Call this when a server has taken a connection. */
export function trackRequests({ simulation }: SimProcess, socket: Socket | undefined): void {
  const parser: object | null | undefined = socket && Reflect.get(socket, "parser");
  if (!socket || !parser) return;
  const begin = (): void => void requestStartsUs.set(socket, simulation.world.nowUs);
  Reflect.set(parser, ON_MESSAGE_BEGIN, begin);
  begin();
}

/** Node.js never frees a list of connections, so these methods must not be closures that refer to its server. */
const CONNECTION_LIST = {
  all(): Parser[] {
    return sorted(this, "all");
  },
  idle(): Parser[] {
    return sorted(this, "idle");
  },
  expired(headersMs: number, requestMs: number): Parser[] {
    const nowUs = running?.simulation.world.nowUs ?? 0;
    const isSwapped = requestMs > 0 && headersMs > requestMs;
    const limitsMs = isSwapped ? [requestMs, headersMs] : [headersMs, requestMs];
    const idle = new Set(call<Parser[]>(this, "idle"));
    return sorted(this, "all").filter((parser) => {
      const { incoming, socket } = parser;
      if (socket === null || idle.has(parser)) return false;
      const ageMs = (nowUs - (requestStartsUs.get(socket) ?? nowUs)) / US_PER_MS;
      const hasHeaders = incoming !== null && !incoming.complete;
      const isExpired = limitsMs.slice(hasHeaders ? 1 : 0).some((ms) => ms > 0 && ageMs > ms);
      if (isExpired) requestStartsUs.delete(socket);
      return isExpired;
    });
  },
};

/** The native lists are ordered by real time and memory address. */
function sorted(list: object, name: string): Parser[] {
  const age = ({ socket }: Parser): number => socket?._handle?.getAsyncId() ?? 0;
  const parsers: Parser[] = Object.getPrototypeOf(list)[name].call(list);
  return parsers.sort((a, b) => age(a) - age(b));
}
