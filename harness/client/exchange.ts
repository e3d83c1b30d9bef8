import type { Completion, Invocation } from "../core/history/op.ts";
import type { NodeId } from "../core/ids.ts";
import type { Json } from "../core/values/json.ts";
import type { Body } from "../node/message.ts";
import type { Client, Session } from "./client.ts";
import { LeaderSeeker, type LeaderSeekerOptions } from "./leader-seeker.ts";
import { completionOfFailure, completionOfThrown, errorMeaning } from "./outcomes.ts";

/** One request, and what its reply means for the operation. Any other reply is an error or is malformed. */
export interface Exchange {
  readonly request: Body;
  /** False for a read-only request, which can always complete as `fail`. */
  readonly changesState: boolean;
  /** Reads the result from an `_ok` reply, or returns undefined if it is malformed. Default: the operation has no result. */
  readonly result?: (reply: Body) => Json | undefined;
  /** The result if the key does not exist. Default: that is an error. */
  readonly ifMissing?: Json;
  /** Sees every reply first, and can return the completion. */
  readonly onReply?: (reply: Body) => Completion | undefined;
}

/** Where a request goes. `node` is the node that was contacted last. */
export interface Route {
  readonly node: NodeId;
  call(request: Body): Promise<Body>;
}

export type HomeOptions = Omit<LeaderSeekerOptions, "nodes">;

/** A client that sends one request for each operation, to its home node only. */
export function homeClient(options: HomeOptions, exchangeOf: (op: Invocation) => Exchange): Client {
  const route = directRoute(options.session, options.home, options.callTimeoutMs);
  return {
    invoke: async (op) => await perform(route, exchangeOf(op)),
    close: () => options.session.close(),
  };
}

/** Like {@link homeClient}, but if a definite error names a `leader`, the request is resent to that node. */
export function leaderClient(
  options: LeaderSeekerOptions,
  exchangeOf: (op: Invocation) => Exchange,
): Client {
  return {
    invoke: async (op) => await perform(new LeaderSeeker(options), exchangeOf(op)),
    close: () => options.session.close(),
  };
}

/** A route to one node, which follows no redirects. */
export function directRoute(session: Session, node: NodeId, timeoutMs: number): Route {
  return { node, call: (request) => session.call(node, request, timeoutMs) };
}

/** Sends the request of an exchange, and turns the reply, the timeout or the refused connection into a completion. */
export async function perform(route: Route, exchange: Exchange): Promise<Completion> {
  let completion: Completion;
  try {
    const reply = await route.call(exchange.request);
    completion = exchange.onReply?.(reply) ?? completionOf(reply, exchange);
  } catch (thrown) {
    completion = completionOfThrown(thrown, exchange.changesState);
  }
  // Each completion is a new object, and copying it would show in the profile of a hunt.
  return Object.assign(completion, { node: route.node });
}

/** The name of the error in a reply, or null if the reply is not an error. */
export function errorIn({ code, type }: Body): string | null {
  return type === "error" ? errorMeaning(code).name : null;
}

function completionOf(reply: Body, exchange: Exchange): Completion {
  const { changesState, ifMissing, request, result } = exchange;
  if (reply.type === `${request.type}_ok`) {
    if (result === undefined) return { type: "ok" };
    const value = result(reply);
    if (value !== undefined) return { type: "ok", value };
  }
  if (ifMissing !== undefined && errorIn(reply) === "key-does-not-exist")
    return { type: "ok", value: ifMissing };
  return completionOfFailure(reply, changesState);
}
