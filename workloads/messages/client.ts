import type { Client, Session } from "../../harness/client/client.ts";
import {
  completionOfErrorReply,
  completionOfMalformedReply,
  completionOfThrown,
} from "../../harness/client/outcomes.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import type { Body } from "../../harness/node/message.ts";

export interface MessagesClientOptions {
  readonly session: Session;
  readonly home: NodeId;
  readonly callTimeoutMs: number;
}

/** Sends requests to the client's home node only. */
export function openMessagesClient(options: MessagesClientOptions): Client {
  const { callTimeoutMs, home, session } = options;
  return {
    async invoke(op) {
      try {
        const reply = await session.call(home, requestOf(op), callTimeoutMs);
        return { ...completionOf(op, reply), node: home };
      } catch (thrown) {
        return { ...completionOfThrown(thrown, true), node: home };
      }
    },
    close: () => session.close(),
  };
}

function requestOf({ f, key = null, value }: Invocation): Body {
  return f === "enqueue" ? { type: f, key, value } : { type: f, key };
}

function completionOf({ f }: Invocation, reply: Body): Completion {
  if (reply.type === "error") return completionOfErrorReply(reply, true);
  if (reply.type === "enqueue_ok" && f === "enqueue") return { type: "ok" };
  if (reply.type === "dequeue_ok" && f === "dequeue" && reply.value !== undefined)
    return { type: "ok", value: reply.value };
  return completionOfMalformedReply(reply, true);
}
