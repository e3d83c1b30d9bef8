import type { NodeId } from "../../../../harness/core/ids.ts";
import type { PeerMessageOf } from "../messages.ts";

/** A termination protocol: how participants resolve a transaction whose outcome they do not know. */
export interface Termination {
  /** Handles another node's inquiry about an outcome. */
  onInquire(from: NodeId, message: PeerMessageOf<"inquire">): void;
  /** Handles a reply from a node that does not know the outcome either. */
  onState(from: NodeId, message: PeerMessageOf<"state">): void;
  /** Inquires about the transactions that have been open too long. */
  onTimer(): void;
}
