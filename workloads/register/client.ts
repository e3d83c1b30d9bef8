import type { Client } from "../../harness/client/client.ts";
import { type Exchange, errorIn, leaderClient } from "../../harness/client/exchange.ts";
import type { LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";

/**
 * A client for Maelstrom's lin-kv: `read`, `write` and `cas`. If a definite error names a `leader`, the client retries
 * at that node.
 */
export function openRegisterClient(options: LeaderSeekerOptions): Client {
  return leaderClient(options, exchangeOf);
}

function exchangeOf({ f, key = null, value }: Invocation): Exchange {
  switch (f) {
    case "read":
      return { request: { type: f, key }, changesState: false, result: valueIn, ifMissing: null };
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

/** A failed cas counts as a read of the value that it found. */
function failedCas(reply: Body): Completion | undefined {
  const error = errorIn(reply);
  if (error !== "key-does-not-exist" && error !== "precondition-failed") return undefined;
  const observed = error === "key-does-not-exist" ? null : reply.observed;
  const failed = { type: "fail", error: "precondition-failed" } as const;
  return observed === undefined ? failed : { ...failed, observed };
}
