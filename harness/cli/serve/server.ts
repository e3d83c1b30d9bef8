import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { messageOf, UsageError } from "../../core/errors.ts";
import { renderRunsPage } from "../../report/report.ts";
import { listRuns } from "../../run/folder/list-runs.ts";
import { livePage } from "./live-page.ts";
import { HTML, notFound, type PageResponse } from "./response.ts";
import { runFile } from "./run-file.ts";

export interface ServeOptions {
  readonly results: string;
  readonly host: string;
  /** 0 picks a free port. */
  readonly port: number;
}

export interface RunningServer {
  readonly url: string;
  close(): Promise<void>;
}

const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])(:\d+)?$/;

/**
 * Starts a read-only server for the list of runs, their files, and live pages of runs in progress.
 * @throws UsageError if the results folder does not exist or the port is unavailable.
 */
export async function startServer({ results, host, port }: ServeOptions): Promise<RunningServer> {
  listRuns(results, Date.now());
  const isLocal = LOOPBACK.test(host === "::1" ? "[::1]" : host);
  const server = createServer((request, response) => {
    respond(response, responseTo(request, results, isLocal));
  });
  await listening(server, host, port);
  const { address, family, port: bound } = server.address() as AddressInfo;
  return {
    url: `http://${family === "IPv6" ? `[${address}]` : address}:${bound}/`,
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

function listening(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", (cause) =>
      reject(
        new UsageError(`Cannot listen on ${host}:${port}: ${messageOf(cause)}`, {
          cause,
          hint: "Choose another --port, or pass --port 0 to pick a free one.",
        }),
      ),
    );
    server.listen(port, host, resolve);
  });
}

/** To prevent DNS rebinding, a server on loopback accepts only loopback names in the Host header. */
function responseTo(
  { method, url = "/", headers }: IncomingMessage,
  results: string,
  isLocal: boolean,
): PageResponse {
  if (method !== "GET" && method !== "HEAD")
    return { status: 405, type: "text/plain", body: "GET\n" };
  if (isLocal && !LOOPBACK.test(headers.host ?? ""))
    return {
      status: 403,
      type: "text/plain",
      body: "This server accepts only loopback host names.\n",
    };
  try {
    const path = decodeURIComponent(new URL(url, "http://localhost").pathname).slice(1);
    if (path === "") {
      const runs = listRuns(results, Date.now());
      return { status: 200, type: HTML, body: renderRunsPage(runs, { isLive: true }) };
    }
    return path.endsWith("/live")
      ? livePage(results, path.slice(0, -"/live".length), Date.now())
      : runFile(results, path);
  } catch (thrown) {
    return thrown instanceof URIError
      ? notFound()
      : { status: 500, type: "text/plain", body: `${messageOf(thrown)}\n` };
  }
}

function respond(response: ServerResponse, { status, type, body, location }: PageResponse): void {
  response.writeHead(status, {
    "content-type": `${type}; charset=utf-8`,
    "x-content-type-options": "nosniff",
    "referrer-policy": "no-referrer",
    "cache-control": "no-store",
    ...(location !== undefined && { location }),
  });
  response.end(body);
}
