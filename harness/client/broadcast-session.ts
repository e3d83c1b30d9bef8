import type { NodeId } from "../core/ids.ts";
import { canonicalJson } from "../core/values/json.ts";
import type { Body } from "../node/message.ts";
import { CallTimeout, NodeUnreachable, type Session } from "./client.ts";
import { settlesRequest, TEMPORARILY_UNAVAILABLE } from "./outcomes.ts";

export interface BroadcastQuorum {
  readonly nodes: readonly NodeId[];
  /** The number of nodes that must return the same response. */
  readonly wanted: number;
}

/**
 * A session that sends each request to all nodes at once and accepts a response when enough nodes agree on it. Use it
 * only for systems that deduplicate requests.
 * If every node refuses the request, the refusal is returned. If too few nodes agree, the call throws CallTimeout.
 */
export function broadcastSession(session: Session, { nodes, wanted }: BroadcastQuorum): Session {
  let nextId = 1;
  return {
    id: session.id,
    call: (node, body, timeoutMs, id = nextId++) =>
      new Promise((resolve, reject) => {
        const counts = new Map<string, number>();
        const responses: (Body | Error)[] = [];
        const take = (response: Body | Error): void => {
          responses.push(response);
          if (!(response instanceof Error) && settlesRequest(response)) {
            const text = canonicalJson({ ...response, msg_id: null });
            const count = (counts.get(text) ?? 0) + 1;
            counts.set(text, count);
            if (count === wanted) resolve(response);
          }
          if (responses.length < nodes.length) return;
          const refusal = refusalOf(responses);
          if (refusal === null) reject(new CallTimeout(node, body.type, timeoutMs));
          else if (refusal instanceof Error) reject(refusal);
          else resolve(refusal);
        };
        for (const each of nodes) session.call(each, body, timeoutMs, id, true).then(take, take);
      }),
    close: () => session.close(),
  };
}

/** Returns a refusal if every node refused or was unreachable, or null if a node may have executed the request. */
function refusalOf(responses: readonly (Body | Error)[]): Body | Error | null {
  const isRefusal = (response: Body | Error): boolean =>
    response instanceof Error
      ? response instanceof NodeUnreachable
      : response.type === "error" && response.code === TEMPORARILY_UNAVAILABLE;
  if (!responses.every(isRefusal)) return null;
  return responses.find((response) => !(response instanceof Error)) ?? responses[0] ?? null;
}
