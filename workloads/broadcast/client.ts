import { z } from "zod";
import type { Client, Session } from "../../harness/client/client.ts";
import { homeClient } from "../../harness/client/exchange.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";
import { orEmpty } from "../or-empty.ts";

const messagesSchema = orEmpty(z.array(z.json()), []);

/** Sends Maelstrom's `broadcast` and `read` requests to the client's home node. */
export function openBroadcastClient(session: Session, home: NodeId, callTimeoutMs: number): Client {
  return homeClient({ session, home, callTimeoutMs }, ({ f, value }) => {
    if (f === "broadcast") return { request: { type: f, message: value }, changesState: true };
    if (f === "read") return { request: { type: f }, changesState: false, result: messagesIn };
    throw new UsageError(`The broadcast workload does not know the operation '${f}'`);
  });
}

function messagesIn({ messages }: Body): Json | undefined {
  return messagesSchema.safeParse(messages).data;
}
