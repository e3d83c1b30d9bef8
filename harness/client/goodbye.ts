import type { NodeId } from "../core/ids.ts";
import type { Session } from "./client.ts";

/** This client will not ask again. */
export const GOODBYE = "faultline.goodbye";

/**
 * A session that tells the nodes of a server which it has asked when it is closed. Each operation without an answer makes a new
 * client, and a server would run out of connections for those that are gone.
 */
export function sayingGoodbye(session: Session): Session {
  const asked = new Set<NodeId>();
  return {
    id: session.id,
    call(node, ...request) {
      asked.add(node);
      return session.call(node, ...request);
    },
    close() {
      // Nobody waits for the answer, and a node that is down has no connections.
      for (const node of asked) session.call(node, { type: GOODBYE }, 0).catch(() => {});
      asked.clear();
      session.close();
    },
  };
}
