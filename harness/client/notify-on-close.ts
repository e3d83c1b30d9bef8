import type { NodeId } from "../core/ids.ts";
import type { Session } from "./client.ts";

/** The message type that notifies a node that a client has closed. */
export const CLIENT_CLOSED = "faultline.goodbye";

/**
 * A session that, when closed, notifies every node that it has used. A client is replaced after each timeout, so
 * without this a server would run out of connections.
 */
export function notifyingOnClose(session: Session): Session {
  const contacted = new Set<NodeId>();
  return {
    id: session.id,
    call(node, ...request) {
      contacted.add(node);
      return session.call(node, ...request);
    },
    close() {
      // Do not wait for replies, and ignore errors: a node that is down has no connections to close.
      for (const node of contacted) session.call(node, { type: CLIENT_CLOSED }, 0).catch(() => {});
      contacted.clear();
      session.close();
    },
  };
}
