import type { Client } from "../../harness/client/client.ts";
import { type Exchange, errorIn, leaderClient } from "../../harness/client/exchange.ts";
import type { LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import { isJsonObject, type Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";

/**
 * A client for Maelstrom's lin-kv: `read`, `write` and `cas`, and for the requests of `ranges`. If a definite error names a `leader`, the client retries
 * at that node.
 */
export function openRegisterClient(options: LeaderSeekerOptions): Client {
  return leaderClient(options, exchangeOf);
}

function exchangeOf({ f, key = null, value }: Invocation): Exchange {
  switch (f) {
    case "read":
      return { request: { type: f, key }, changesState: false, result: valueIn, ifMissing: null };
    case "scan":
      return { request: { type: f, key }, changesState: false, result: entriesIn };
    case "delete":
      return { request: { type: f, key }, changesState: true, onReply: answeredDelete };
    case "create":
    case "write":
      return { request: { type: f, key, value }, changesState: true };
    case "cas": {
      const [from = null, to = null] = value as readonly Json[];
      return { request: { type: f, key, from, to }, changesState: true, onReply: failedCas };
    }
    default:
      throw new UsageError(`The register workload does not know the operation '${f}'`);
  }
}

function valueIn({ value }: Body): Json | undefined {
  return value;
}

function entriesIn({ value = null }: Body): Json | undefined {
  return isJsonObject(value) ? value : undefined;
}

function answeredDelete(reply: Body): Completion | undefined {
  if (errorIn(reply) === "key-does-not-exist") return { type: "ok", observed: false };
  const { found, type } = reply;
  return type === "delete_ok" && typeof found === "boolean"
    ? { type: "ok", observed: found }
    : undefined;
}

/** A failed cas counts as a read of the value that it found. */
function failedCas(reply: Body): Completion | undefined {
  const error = errorIn(reply);
  if (error !== "key-does-not-exist" && error !== "precondition-failed") return undefined;
  const observed = error === "key-does-not-exist" ? null : reply.observed;
  const failed = { type: "fail", error: "precondition-failed" } as const;
  return observed === undefined ? failed : { ...failed, observed };
}
