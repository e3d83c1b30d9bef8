import { DefiniteFailure } from "../../../harness/cluster/server/server.ts";
import { rethrowFetchError } from "../fetch-error.ts";

/** Calls the JSON gateway of etcd's v3 API. @throws The error that etcd returned. */
export async function call<Answer>(
  url: string,
  path: string,
  request: object,
  signal: AbortSignal | null = null,
): Promise<Answer> {
  const body = JSON.stringify(request);
  const response = await fetch(`${url}/v3/${path}`, { method: "POST", body, signal }).catch(
    rethrowFetchError,
  );
  const text = await response.text();
  if (!response.ok) throw refusal(text);
  return JSON.parse(text) as Answer;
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
