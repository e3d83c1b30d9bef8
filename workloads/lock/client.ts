import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { LeaderSeeker, type LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import {
  completionOfErrorReply,
  completionOfMalformedReply,
  completionOfThrown,
} from "../../harness/client/outcomes.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import { canonicalJson } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";

/**
 * The resources that the locks guard, one per lock. Every write is accepted and numbered in arrival order. The checker
 * works out from the history which writes a fencing token check would have rejected.
 */
export class Resource {
  readonly #counts = new Map<string, number>();

  /** Returns the sequence number of this write, starting at 1. */
  write(name: string): number {
    const count = (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, count);
    return count;
  }
}

/** The optional fields of a successful acquire. */
const grantSchema = z.object({
  token: z.number().int().optional(),
  lease_ms: z.number().positive().optional(),
});

/** The tokens of the locks that the client believes it holds, by lock name. Null: the lock has no token. */
type Held = Map<string, number | null>;

/** Acquires and releases locks in the system. Writes go to `resource`, which is outside the system. */
export function openLockClient(options: LeaderSeekerOptions, resource: Resource): Client {
  const held: Held = new Map();
  return {
    async invoke(op) {
      const name = canonicalJson(op.key ?? null);
      const token = held.get(name);
      if (op.f === "write") {
        if (token === undefined) return { type: "fail", error: "not-held" };
        return { type: "ok", value: { token, count: resource.write(name) } };
      }
      // The client stops relying on the lock here, whatever the outcome of the release.
      held.delete(name);
      const completion = await send(op, requestOf(op, token ?? null), options);
      if (op.f === "acquire" && completion.type === "ok") held.set(name, tokenIn(completion));
      return completion;
    },
    close: () => options.session.close(),
  };
}

function requestOf({ f, key = null }: Invocation, token: number | null): Body {
  switch (f) {
    case "acquire":
      return { type: "acquire", key };
    case "release":
      return { type: "release", key, token };
    default:
      throw new UsageError(`The workload lock does not know the operation '${f}'`);
  }
}

async function send(
  { f }: Invocation,
  request: Body,
  options: LeaderSeekerOptions,
): Promise<Completion> {
  const leader = new LeaderSeeker(options);
  try {
    const reply = await leader.call(request);
    return { ...completionOf(f, reply), node: leader.node };
  } catch (thrown) {
    return { ...completionOfThrown(thrown, true), node: leader.node };
  }
}

function completionOf(f: string, reply: Body): Completion {
  if (reply.type === "error") return completionOfErrorReply(reply, true);
  const grant = grantSchema.safeParse(reply);
  if (reply.type !== `${f}_ok` || !grant.success) return completionOfMalformedReply(reply, true);
  if (f === "release") return { type: "ok" };
  const { lease_ms: leaseMs, token = null } = grant.data;
  return { type: "ok", value: leaseMs === undefined ? { token } : { token, leaseMs } };
}

function tokenIn({ value }: Completion): number | null {
  return (value as { readonly token: number | null }).token;
}
