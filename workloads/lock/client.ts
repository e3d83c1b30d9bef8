import { z } from "zod";
import type { Client } from "../../harness/client/client.ts";
import { perform } from "../../harness/client/exchange.ts";
import { LeaderSeeker, type LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
import { exactNumber } from "../../harness/core/values/exact.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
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
  // A token beyond 2^53 arrives as a string.
  token: z.union([z.int(), z.string().regex(/^-?\d{16,}$/)]).optional(),
  lease_ms: z.number().positive().optional(),
});

/** The tokens of the locks that the client believes it holds, by lock name. Null: the lock has no token. */
type Held = Map<string, Json>;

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
      const request = requestOf(op, token ?? null);
      const exchange = {
        request,
        changesState: true,
        ...(op.f === "acquire" && { result: grantIn }),
      };
      const completion = await perform(new LeaderSeeker(options), exchange);
      if (op.f === "acquire" && completion.type === "ok") held.set(name, tokenIn(completion));
      return completion;
    },
    close: () => options.session.close(),
  };
}

function requestOf({ f, key = null }: Invocation, token: Json): Body {
  switch (f) {
    case "acquire":
      return { type: "acquire", key };
    case "release":
      return { type: "release", key, token: wholeDigits(token) };
    default:
      throw new UsageError(`The workload lock does not know the operation '${f}'`);
  }
}

function wholeDigits(token: Json): Json {
  return token === null || Number.isSafeInteger(token) ? token : canonicalJson(token);
}

function grantIn(reply: Body): Json | undefined {
  const grant = grantSchema.safeParse(reply).data;
  if (grant === undefined) return undefined;
  const { lease_ms: leaseMs, token: given = null } = grant;
  const token = typeof given === "string" ? exactNumber(given) : given;
  return leaseMs === undefined ? { token } : { token, leaseMs };
}

function tokenIn({ value }: Completion): Json {
  return (value as { readonly token: Json }).token;
}
