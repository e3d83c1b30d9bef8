import type { NodeId } from "../core/ids.ts";
import type { Body } from "../node/message.ts";
import type { Session } from "./client.ts";
import { errorMeaning } from "./outcomes.ts";

/** Limits how long a call follows redirects while leadership keeps changing. */
const MAX_REDIRECTS = 2;

export interface LeaderSeekerOptions {
  readonly session: Session;
  readonly home: NodeId;
  readonly nodes: readonly NodeId[];
  readonly callTimeoutMs: number;
}

/**
 * Sends requests to the home node first. If a node returns a definite error that names a `leader`, the request is
 * resent to that leader. Later calls start with the node that was contacted last.
 */
export class LeaderSeeker {
  readonly #options: LeaderSeekerOptions;
  #node: NodeId;

  constructor(options: LeaderSeekerOptions) {
    this.#options = options;
    this.#node = options.home;
  }

  /** The node that was contacted last. */
  get node(): NodeId {
    return this.#node;
  }

  /** @throws the same errors as {@link Session.call}. */
  call(request: Body): Promise<Body> {
    return this.#send(request, MAX_REDIRECTS);
  }

  /** Not `async`, which would double the allocations on this hot path. Most operations need one request. */
  #send(request: Body, redirectsLeft: number): Promise<Body> {
    const { session, nodes, callTimeoutMs } = this.#options;
    return session.call(this.#node, request, callTimeoutMs).then((reply) => {
      const hint = leaderHint(reply, this.#node, nodes);
      if (hint === null || redirectsLeft === 0) return reply;
      this.#node = hint;
      return this.#send(request, redirectsLeft - 1);
    });
  }
}

function leaderHint(reply: Body, requested: NodeId, nodes: readonly NodeId[]): NodeId | null {
  if (reply.type !== "error" || !errorMeaning(reply.code).definite) return null;
  const { leader } = reply;
  return typeof leader === "string" && leader !== requested && nodes.includes(leader)
    ? leader
    : null;
}
