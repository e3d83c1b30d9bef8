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
import type { NodeId } from "../../harness/core/ids.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";

/**
 * A client for Maelstrom's lin-kv: `read`, `write` and `cas`. If a definite error names a `leader`, the client retries
 * at that node.
 */
export function openRegisterClient(options: LeaderSeekerOptions): Client {
  return {
    invoke: (op) => invoke(op, options),
    close: () => options.session.close(),
  };
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };

async function invoke(op: Invocation, options: LeaderSeekerOptions): Promise<Completion> {
  const request = requestOf(op);
  const changesState = op.f !== "read";
  const leader = new LeaderSeeker(options);
  try {
    const reply = await leader.call(request);
    return from(leader.node, completionOf(op, reply, changesState));
  } catch (thrown) {
    return from(leader.node, completionOfThrown(thrown, changesState));
  }
}

/** @param completion is mutated, so it must not be shared. */
function from(node: NodeId, completion: Writable<Completion>): Completion {
  completion.node = node;
  return completion;
}

function requestOf(op: Invocation): Body {
  const key = op.key ?? null;
  switch (op.f) {
    case "read":
      return { type: "read", key };
    case "write":
      return { type: "write", key, value: op.value };
    case "cas": {
      const [from, to] = op.value as readonly Json[];
      return { type: "cas", key, from: from ?? null, to: to ?? null };
    }
    default:
      throw new UsageError(`The register workload does not know the operation '${op.f}'`);
  }
}

function completionOf(op: Invocation, reply: Body, changesState: boolean): Completion {
  if (reply.type === "error") return completionOfError(op, reply, changesState);
  if (reply.type === `${op.f}_ok`) {
    if (op.f !== "read") return { type: "ok" };
    if (reply.value !== undefined) return { type: "ok", value: reply.value };
  }
  return completionOfMalformedReply(reply, changesState);
}

/** A missing key reads as null. A failed cas counts as a read of the value that it found. */
function completionOfError(op: Invocation, reply: Body, changesState: boolean): Completion {
  const { name } = errorMeaning(reply.code);
  const isMissing = name === "key-does-not-exist";
  if (op.f === "read" && isMissing) return { type: "ok", value: null };
  if (op.f === "cas" && (isMissing || name === "precondition-failed")) {
    const observed = isMissing ? null : reply.observed;
    const failed = { type: "fail", error: "precondition-failed" } as const;
    return observed === undefined ? failed : { ...failed, observed };
  }
  return completionOfErrorReply(reply, changesState);
}
