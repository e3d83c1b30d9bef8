import type { Client } from "../../harness/client/client.ts";
import { type HomeOptions, homeClient } from "../../harness/client/exchange.ts";

/** Sends requests to the client's home node only. */
export function openMessagesClient(options: HomeOptions): Client {
  return homeClient(options, ({ f, key = null, value }) =>
    f === "enqueue"
      ? { request: { type: f, key, value }, changesState: true }
      : { request: { type: f, key }, changesState: true, result: (reply) => reply.value },
  );
}
