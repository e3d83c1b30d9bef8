import type { NodeId } from "../core/ids.ts";
import type { Json, JsonObject } from "../core/values/json.ts";

/** A Maelstrom message body. It always has a `type`. Requests have a `msg_id`, and replies an `in_reply_to`. */
export interface Body extends JsonObject {
  readonly type: string;
  readonly [name: string]: Json;
}

/** Maelstrom's message envelope, used by every driver. `src` and `dest` are nodes, clients (`c7`) or services. */
export interface Message {
  readonly src: string;
  readonly dest: NodeId | string;
  readonly body: Body;
}

/** Maelstrom's services, to which any node can send messages. */
export const SERVICE_NAMES = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"] as const;
export type ServiceName = (typeof SERVICE_NAMES)[number];

export function errorReply(code: number, text: string): Body {
  return { type: "error", code, text };
}
