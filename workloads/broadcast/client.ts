import { z } from "zod";
import type { Client, Session } from "../../harness/client/client.ts";
import {
  completionOfErrorReply,
  completionOfMalformedReply,
  completionOfThrown,
} from "../../harness/client/outcomes.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import type { Body } from "../../harness/node/message.ts";

const readOkSchema = z.object({ type: z.literal("read_ok"), messages: z.array(z.json()) });

/** Sends Maelstrom's `broadcast` and `read` requests to the client's home node. */
export function openBroadcastClient(session: Session, home: NodeId, timeoutMs: number): Client {
  return {
    async invoke(op) {
      const changesState = op.f !== "read";
      try {
        const reply = await session.call(home, requestOf(op), timeoutMs);
        return { ...completionOf(reply, changesState), node: home };
      } catch (thrown) {
        return { ...completionOfThrown(thrown, changesState), node: home };
      }
    },
    close: () => session.close(),
  };
}

function requestOf({ f, value }: Invocation): Body {
  if (f === "broadcast") return { type: "broadcast", message: value };
  if (f === "read") return { type: "read" };
  throw new UsageError(`The broadcast workload does not know the operation '${f}'`);
}

function completionOf(reply: Body, changesState: boolean): Completion {
  if (reply.type === "error") return completionOfErrorReply(reply, changesState);
  if (changesState && reply.type === "broadcast_ok") return { type: "ok" };
  const read = changesState ? null : readOkSchema.safeParse(reply);
  if (read?.success) return { type: "ok", value: read.data.messages };
  return completionOfMalformedReply(reply, changesState);
}
