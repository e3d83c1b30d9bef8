import { AsyncLocalStorage } from "node:async_hooks";
import { subscribe } from "node:diagnostics_channel";

const currentTraceparent = new AsyncLocalStorage<string>();
let isWatching = false;

/**
 * Adds a W3C Trace Context header to every `fetch` request that `work` makes, so that traces from the user's services
 * are linked to the operation that caused them.
 * @param traceparent the header value, or undefined if the run has no telemetry.
 */
export function correlated<T>(traceparent: unknown, work: () => T): T {
  if (typeof traceparent !== "string") return work();
  if (!isWatching) subscribe("undici:request:create", addHeader);
  isWatching = true;
  return currentTraceparent.run(traceparent, work);
}

/** The current `traceparent` header, for clients that do not use `fetch`. Undefined if the run has no telemetry. */
export function traceparent(): string | undefined {
  return currentTraceparent.getStore();
}

interface FetchRequest {
  readonly headers: unknown;
  addHeader(name: string, value: string): void;
}

function addHeader(message: unknown): void {
  const { request } = message as { readonly request: FetchRequest };
  const value = traceparent();
  // Other instrumentation in this process may already have added the header.
  if (value !== undefined && !String(request.headers).includes("traceparent"))
    request.addHeader("traceparent", value);
}
