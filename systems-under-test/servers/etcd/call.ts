import { Agent, request as send } from "node:http";
import { DefiniteFailure } from "../../../harness/cluster/server/server.ts";

const agent = new Agent({ keepAlive: true, timeout: 4_000 });

/** Calls the JSON gateway of etcd's v3 API. @throws The error that etcd returned. */
export async function call<Answer>(
  url: string,
  path: string,
  request: object,
  signal: AbortSignal | null = null,
): Promise<Answer> {
  return JSON.parse(await textAt(`${url}/v3/${path}`, JSON.stringify(request), signal)) as Answer;
}

/** With `fetch`, the clients need more CPU time than etcd does, which limits the load. */
export function textAt(url: string, body?: string, signal?: AbortSignal | null): Promise<string> {
  return new Promise((resolve, reject) => {
    const onError = (error: NodeJS.ErrnoException) =>
      reject(error.code === "ECONNREFUSED" ? new DefiniteFailure("connection refused") : error);
    send(url, { agent, method: body ? "POST" : "GET", ...(signal && { signal }) }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("error", reject);
      response.on("data", (part) => {
        text += part;
      });
      response.on("end", () =>
        response.statusCode === 200 ? resolve(text) : reject(refusal(text)),
      );
    })
      .on("error", onError)
      .end(body);
  });
}

/** Discards the revisions before `revision`. Also succeeds if another client has already done so. */
export async function compact(url: string, revision: number): Promise<void> {
  await call(url, "kv/compaction", { revision, physical: true }).catch((error: Error) => {
    if (!error.message.endsWith("required revision has been compacted")) throw error;
  });
}

/** The gRPC code for a request that was rejected in the current state, and therefore not applied. */
const FAILED_PRECONDITION = 9;
/** etcd rejects membership changes with this message, under a generic code, if a member was down in the last 5 s. */
const UNHEALTHY = "etcdserver: unhealthy cluster";

function refusal(text: string): Error {
  const { code, message = text } = parsed(text);
  const isCertain = code === FAILED_PRECONDITION || message === UNHEALTHY;
  return isCertain ? new DefiniteFailure(message) : new Error(message);
}

function parsed(text: string): { readonly code?: number; readonly message?: string } {
  try {
    return JSON.parse(text);
  } catch {
    return {};
  }
}
