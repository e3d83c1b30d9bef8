// Node.js's own HTTP/2 sessions write from native callbacks of the real event loop, which no patch reaches. A simulated
// process therefore gets a client that is written in TypeScript.
import http2 from "node:http2";
import net from "node:net";
import { refuseTls } from "../mock-tls.ts";
import { type Patch, patchFunction } from "../patches.ts";
import { ClientSession } from "./client-session.ts";
import type { Settings } from "./frames.ts";

interface Options {
  readonly createConnection?: (url: URL, options: Options) => net.Socket;
  readonly settings?: Partial<Settings>;
}

/** Like `http2.connect`, without TLS. */
export function connect(url: URL, options: Options = {}): ClientSession {
  const port = Number(url.port || 80);
  const socket =
    options.createConnection?.(url, options) ??
    net.connect({ port, host: url.hostname.replace(/^\[|\]$/g, ""), ...options });
  return new ClientSession(socket, `${url.hostname}:${port}`, options.settings);
}

export const HTTP2_PATCHES: readonly Patch[] = [
  patchFunction(http2, "connect", (process, [authority, options, listener = options]) => {
    const url = typeof authority === "string" ? new URL(authority) : authority;
    if (url.protocol !== "http:") refuseTls(process, "http2.connect with TLS");
    const session = connect(url, typeof options === "function" ? {} : options);
    return typeof listener === "function" ? session.once("connect", listener) : session;
  }),
];
