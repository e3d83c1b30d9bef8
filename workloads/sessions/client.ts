import type { Client, Session } from "../../harness/client/client.ts";
import { directRoute, type Exchange, perform } from "../../harness/client/exchange.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Invocation } from "../../harness/core/history/op.ts";
import type { NodeId } from "../../harness/core/ids.ts";
import { random, type Seed } from "../../harness/core/random.ts";
import type { Json } from "../../harness/core/values/json.ts";
import type { Body } from "../../harness/node/message.ts";

/** The range of the number of operations that a roaming client sends to one node. */
const SHORTEST_STAY = 2;
const LONGEST_STAY = 6;

interface SessionsClientOptions {
  readonly session: Session;
  readonly home: NodeId;
  readonly nodes: readonly NodeId[];
  readonly callTimeoutMs: number;
  readonly seed: Seed;
  /** Whether the client returns to its home node after a timeout, so that a down node does not look like a stall. */
  readonly fleesSilence?: boolean;
}

/** The `seen` field of the last reply that had one. It is sent with the next request. */
interface Seen {
  last: Json | null;
}

/**
 * Half of the clients use only their home node. The others start there and switch nodes every few operations, as behind
 * a load balancer. Redirects are never followed, because the choice of node is part of the test.
 */
export function openSessionsClient(options: SessionsClientOptions): Client {
  const nodeOf = nodePicker(options);
  const seen: Seen = { last: null };
  let shouldGoHome = false;
  return {
    async invoke(op) {
      const route = directRoute(options.session, nodeOf(shouldGoHome), options.callTimeoutMs);
      const completion = await perform(route, exchangeOf(op, seen));
      shouldGoHome = options.fleesSilence === true && completion.error === "timeout";
      return completion;
    },
    close: () => options.session.close(),
  };
}

/** Returns a function that picks the node for each request. */
function nodePicker({
  session,
  home,
  nodes,
  seed,
}: SessionsClientOptions): (shouldGoHome: boolean) => NodeId {
  const rng = random(seed, "wandering", session.id);
  if (!rng.chance(1, 2)) return () => home;
  let node = home;
  let staysFor = rng.between(SHORTEST_STAY, LONGEST_STAY);
  return (shouldGoHome) => {
    if (staysFor === 0 || shouldGoHome) {
      node = shouldGoHome ? home : rng.pick(nodes);
      staysFor = rng.between(SHORTEST_STAY, LONGEST_STAY);
    }
    staysFor--;
    return node;
  };
}

function exchangeOf({ f, key = null, value }: Invocation, seen: Seen): Exchange {
  const token = seen.last === null ? {} : { seen: seen.last };
  const onReply = (reply: Body): undefined => {
    seen.last = reply.seen ?? seen.last;
  };
  if (f === "write")
    return { request: { type: f, key, value, ...token }, changesState: true, onReply };
  if (f !== "read")
    throw new UsageError(`The sessions workload does not know the operation '${f}'`);
  const request = { type: f, key, ...token };
  return { request, changesState: false, onReply, result: (it) => it.value, ifMissing: null };
}
