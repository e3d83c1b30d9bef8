import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { type HomeOptions, homeClient } from "../../harness/client/exchange.ts";
import { orEmpty } from "../or-empty.ts";

const logSchema = orEmpty(z.array(z.json()), []);

/** Sends requests to the client's home node only. */
export function openMessagesClient(options: HomeOptions): Client {
  return homeClient(options, ({ f, key = null, value }) => {
    if (f === "enqueue") return { request: { type: f, key, value }, changesState: true };
    const type = f === "read-log" ? "read_log" : f;
    return {
      request: { type, key },
      changesState: f === "dequeue",
      result: ({ value: found }) => (f === "read-log" ? logSchema.safeParse(found).data : found),
    };
  });
}
