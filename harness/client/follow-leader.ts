import type { NodeId } from "../core/ids.ts";
import type { Body } from "../node/message.ts";
import { type Client, NodeUnreachable, type Session } from "./client.ts";

/**
 * Opens a client of any workload, and resends each request that a server refuses because it is not the leader. Every
 * request goes to the workload's own choice first, so that followers and deposed leaders are still tested.
 */
export function followingLeader(
  session: Session,
  nodes: readonly NodeId[],
  open: (session: Session) => Client,
): Client {
  /** Where the latest call ended, if it was resent. */
  let resentTo: NodeId | undefined;
  let lastLeader: NodeId | undefined;

  const call: Session["call"] = async (first, ...request) => {
    resentTo = undefined;
    let reply = await session.call(first, ...request);
    if (!isFromFollower(reply)) return reply;
    const { leader: _, ...refusal } = reply;
    const untried = new Set(nodes.filter((node) => node !== first));
    for (;;) {
      const candidates = [String(reply.leader), lastLeader, ...untried];
      resentTo = candidates.find((node) => node !== undefined && untried.has(node));
      if (resentTo === undefined) return refusal;
      untried.delete(resentTo);
      lastLeader = undefined;
      try {
        reply = await session.call(resentTo, ...request);
      } catch (thrown) {
        if (!(thrown instanceof NodeUnreachable)) throw thrown;
      }
      if (isFromFollower(reply)) continue;
      lastLeader = resentTo;
      return reply;
    }
  };

  const client = open({ id: session.id, call, close: () => session.close() });
  return {
    async invoke(op) {
      resentTo = undefined;
      const completion = await client.invoke(op);
      return resentTo === undefined ? completion : { ...completion, node: resentTo };
    },
    close: () => client.close(),
  };
}

/** A server's adapter adds `leader` only to a definite error. It is null if the leader is unknown. */
function isFromFollower({ leader, type }: Body): boolean {
  return type === "error" && leader !== undefined;
}
