import { changesSchema } from "../../harness/checkers/watch/watch-result.ts";
import type { Client } from "../../harness/client/client.ts";
import { type Exchange, errorIn, leaderClient } from "../../harness/client/exchange.ts";
import type { LeaderSeekerOptions } from "../../harness/client/leader-seeker.ts";
import { UsageError } from "../../harness/core/errors.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";

/** The last revision that the client received, by key. */
type Known = Map<string, number>;

/** Writes and watches keys. Each watch resumes where the previous one ended. */
export function openWatchClient(options: LeaderSeekerOptions): Client {
  const known: Known = new Map();
  return leaderClient(options, ({ f, key = null, value }) => {
    if (f === "write") return { request: { type: f, key, value }, changesState: true };
    if (f === "watch") return watchOf(key, known);
    throw new UsageError(`The workload watch does not know the operation '${f}'`);
  });
}

function watchOf(key: Json, known: Known): Exchange {
  const name = canonicalJson(key);
  const after = known.get(name) ?? null;
  return {
    request: { type: "watch", key, after },
    changesState: false,
    onReply(reply): undefined {
      // The revision was compacted, so the next watch starts from the current value.
      if (errorIn(reply) === "precondition-failed") known.delete(name);
    },
    result({ value }) {
      const changes = changesSchema.safeParse(value).data;
      const last = changes?.at(-1);
      if (last !== undefined) known.set(name, last[0]);
      return changes && { after, changes };
    },
  };
}
