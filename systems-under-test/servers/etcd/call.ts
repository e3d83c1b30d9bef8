import type { Dispatcher } from "undici";
import { clientHost } from "../../../harness/cluster/server/client-host.ts";
import { DefiniteFailure } from "../../../harness/cluster/server/server-client.ts";

/** Calls the JSON gateway of etcd's v3 API. @throws The error that etcd returned. */
export async function call<Answer>(
  url: string,
  path: string,
  request: object,
  signal: AbortSignal | null = null,
): Promise<Answer> {
  return JSON.parse(await textAt(`${url}/v3/${path}`, JSON.stringify(request), signal)) as Answer;
}

/**
 * Uses undici's lowest level. With `fetch`, the clients need more CPU time than etcd does, which limits the load.
 * @param isEnough ends a streamed response early.
 */
export async function textAt(
  url: string,
  body: string | null = null,
  signal?: AbortSignal | null,
  isEnough?: (text: string) => boolean,
): Promise<string> {
  const dispatcher = await clientHost.httpAgent();
  const slash = url.indexOf("/", "http://".length);
  const request = { origin: url.slice(0, slash), path: url.slice(slash), body };
  return new Promise((resolve, reject) => {
    let [text, isOk, cancel] = ["", false, () => {}];
    signal?.addEventListener("abort", () => {
      reject(signal.reason);
      cancel();
    });
    const handlers: Dispatcher.DispatchHandlers = {
      onConnect(abort) {
        cancel = abort;
        if (signal?.aborted) abort();
      },
      onHeaders(status) {
        isOk = status === 200;
        return true;
      },
      onData(part) {
        // Keys and values are in Base64, so no character spans two parts.
        text += part.toString();
        if (!isOk || !isEnough?.(text)) return true;
        resolve(text);
        cancel();
        return true;
      },
      onComplete: () => (isOk ? resolve(text) : reject(refusal(text))),
      onError: (error: NodeJS.ErrnoException) =>
        reject(error.code === "ECONNREFUSED" ? new DefiniteFailure("connection refused") : error),
    };
    dispatcher.dispatch({ ...request, method: body ? "POST" : "GET" }, handlers);
  });
}

/** Discards the revisions before `revision`. Also succeeds if another client has already done so. */
export async function compact(url: string, revision: number): Promise<void> {
  // A physical compaction waits for all earlier ones, even if it has nothing to discard.
  await call(url, "kv/compaction", { revision, physical: revision > 1 }).catch((error: Error) => {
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
