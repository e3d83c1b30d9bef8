import type { Client } from "../../harness/client/client.ts";
import { LeaderSeeker, type LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import {
  completionOfErrorReply,
  completionOfMalformedReply,
  completionOfThrown,
  errorMeaning,
} from "../../harness/client/outcomes.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";
import { changesSchema } from "./watch-result.ts";

/** The last revision that the client received, by key. */
type Known = Map<string, number>;

/** Writes and watches keys. Each watch resumes where the previous one ended. */
export function openWatchClient(options: LeaderSeekerOptions): Client {
  const known: Known = new Map();
  return {
    async invoke(op) {
      const changesState = op.f !== "watch";
      const leader = new LeaderSeeker(options);
      try {
        const reply = await leader.call(requestOf(op, known));
        return { ...completionOf(op, reply, known), node: leader.node };
      } catch (thrown) {
        return { ...completionOfThrown(thrown, changesState), node: leader.node };
      }
    },
    close: () => options.session.close(),
  };
}

function requestOf({ f, key = null, value }: Invocation, known: Known): Body {
  switch (f) {
    case "write":
      return { type: "write", key, value };
    case "watch":
      return { type: "watch", key, after: lastOf(key, known) };
    default:
      throw new UsageError(`The workload watch does not know the operation '${f}'`);
  }
}

function completionOf({ f, key = null }: Invocation, reply: Body, known: Known): Completion {
  const changesState = f !== "watch";
  if (reply.type === "error") {
    // The revision was compacted, so the next watch starts from the current value.
    if (errorMeaning(reply.code).name === "precondition-failed") known.delete(canonicalJson(key));
    return completionOfErrorReply(reply, changesState);
  }
  if (reply.type !== `${f}_ok`) return completionOfMalformedReply(reply, changesState);
  if (f === "write") return { type: "ok" };
  const changes = changesSchema.safeParse(reply.value);
  if (!changes.success) return completionOfMalformedReply(reply, changesState);
  const after = lastOf(key, known);
  const last = changes.data.at(-1);
  if (last !== undefined) known.set(canonicalJson(key), last[0]);
  return { type: "ok", value: { after, changes: changes.data } };
}

function lastOf(key: Json, known: Known): number | null {
  return known.get(canonicalJson(key)) ?? null;
}
