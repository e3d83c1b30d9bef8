import type { NodeId } from "../../core/ids.ts";
import type { Message } from "../../node/message.ts";

/** As in Maelstrom. */
export const INIT_TIMEOUT_MS = 10_000;
/** Some programs query a service after `init` before they are ready. Maelstrom's clients start about this late. */
export const HEAD_START_MS = 200;
/** Starts at 1 as in Maelstrom, because many programs treat 0 as no id. */
const INIT_ID = 1;

export interface Init {
  /** The first line that the node receives. */
  readonly initLine: string;
  readonly isInitReply: (message: Message) => boolean;
}

/** The `init` message that `client` sends to a node. */
export function initOf(client: string, node: NodeId, nodes: readonly NodeId[]): Init {
  const init = { type: "init", msg_id: INIT_ID, node_id: node, node_ids: nodes };
  return {
    initLine: JSON.stringify({ src: client, dest: node, body: init }),
    isInitReply: ({ dest, body }) => dest === client && body.in_reply_to === INIT_ID,
  };
}
