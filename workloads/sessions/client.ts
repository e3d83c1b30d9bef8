import { z } from "zod";
import type { Client, Session } from "../../harness/client/client.ts";
import {
  completionOfErrorReply,
  completionOfMalformedReply,
  completionOfThrown,
  errorMeaning,
} from "../../harness/client/outcomes.ts";
import { UsageError } from "../../harness/core/errors.ts";
import type { Completion, Invocation } from "../../harness/core/history/op.ts";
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
      const completion = await invoke(op, nodeOf(shouldGoHome), seen, options);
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

async function invoke(
  op: Invocation,
  node: NodeId,
  seen: Seen,
  { session, callTimeoutMs }: SessionsClientOptions,
): Promise<Completion> {
  const changesState = op.f === "write";
  const request = requestOf(op);
  try {
    const withSeen = seen.last === null ? request : { ...request, seen: seen.last };
    const reply = await session.call(node, withSeen, callTimeoutMs);
    seen.last = reply.seen ?? seen.last;
    return { ...completionOf(op, reply), node };
  } catch (thrown) {
    return { ...completionOfThrown(thrown, changesState), node };
  }
}

function requestOf(op: Invocation): Body {
  const key = op.key ?? null;
  switch (op.f) {
    case "read":
      return { type: "read", key };
    case "write":
      return { type: "write", key, value: op.value };
    default:
      throw new UsageError(`The sessions workload does not know the operation '${op.f}'`);
  }
}

const readOkSchema = z.object({ type: z.literal("read_ok"), value: z.json() });

/** A key that does not exist reads as null. */
function completionOf(op: Invocation, reply: Body): Completion {
  const isWrite = op.f === "write";
  if (reply.type === "error") {
    const isMissing = errorMeaning(reply.code).name === "key-does-not-exist";
    if (!isWrite && isMissing) return { type: "ok", value: null };
    return completionOfErrorReply(reply, isWrite);
  }
  if (isWrite && reply.type === "write_ok") return { type: "ok" };
  const read = isWrite ? null : readOkSchema.safeParse(reply);
  if (read?.success === true) return { type: "ok", value: read.data.value };
  return completionOfMalformedReply(reply, isWrite);
}
