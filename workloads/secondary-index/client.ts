import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { LeaderSeeker, type LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import {
  completionOfErrorReply,
  completionOfMalformedReply,
  completionOfThrown,
  errorMeaning,
} from "../../harness/client/outcomes.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { Body } from "../../harness/node/message.ts";
import { isFind, rowIn } from "./operations.ts";

const valueSchema = z.object({ tag: z.string(), n: z.number() });
const rowsSchema = z.array(z.tuple([z.number(), valueSchema]));

/** Sends each request to the home node, and follows redirects. */
export function openIndexClient(options: LeaderSeekerOptions): Client {
  return {
    async invoke(op) {
      const seeker = new LeaderSeeker(options);
      try {
        return { ...completionOf(op, await seeker.call(requestOf(op))), node: seeker.node };
      } catch (thrown) {
        return { ...completionOfThrown(thrown, op.f === "write"), node: seeker.node };
      }
    },
    close: () => options.session.close(),
  };
}

function requestOf({ f, key = null, value }: Invocation): Body {
  if (isFind(f)) return { type: "find", tag: key };
  return f === "write" ? { type: f, key, value } : { type: f, key };
}

function completionOf(op: Invocation, reply: Body): Completion {
  const { code, shard, type } = reply;
  const servedBy = typeof shard === "string" ? { shard } : {};
  if (type === "error")
    return op.f === "read" && errorMeaning(code).name === "key-does-not-exist"
      ? { type: "ok", value: servedBy }
      : completionOfErrorReply(reply, op.f === "write");
  if (op.f === "write" && type === "write_ok")
    return { type: "ok", value: { ...rowIn(op), ...servedBy } };
  const read = op.f === "read" && type === "read_ok" && valueSchema.safeParse(reply.value).data;
  if (read) return { type: "ok", value: { ...read, ...servedBy } };
  const rows = isFind(op.f) && type === "find_ok" && rowsSchema.safeParse(reply.rows).data;
  if (rows) return { type: "ok", value: rows.map(([key, { n }]) => [key, n]) };
  return completionOfMalformedReply(reply, op.f === "write");
}
