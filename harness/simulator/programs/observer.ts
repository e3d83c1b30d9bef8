import type { Loss } from "../../cluster/cluster.ts";
import type { NodeId } from "../../core/ids.ts";
import type { JsonObject } from "../../core/values/json.ts";
import type { Message } from "../../node/message.ts";
import type { Envelope } from "./sim-network.ts";
import type { ProcessChange, SimNode } from "./sim-node.ts";

/** Observes a simulation for invariants, traces or coverage. It must not modify anything. */
export interface SimObserver {
  /** A handler has finished and its outputs have been sent. */
  onHandled?(node: SimNode): void;
  onSynced?(node: SimNode): void;
  onNote?(node: SimNode, event: string, detail: JsonObject): void;
  onProcess?(node: SimNode, what: ProcessChange): void;
  onPowerLost?(node: NodeId, lostWrites: number, keptWrites: number): void;
  /** Also called for messages between clients and nodes. */
  onSent?(envelope: Envelope): void;
  onCopied?(envelope: Envelope, copy: Envelope): void;
  /** A node is about to handle the message, or a client has received it. It is the same object as in the envelope. */
  onReceived?(message: Message): void;
  onLost?(envelope: Envelope, why: Loss): void;
}

/** Combines two observers of the same cluster. `first` receives each event before `second`. */
export function bothObservers(first: SimObserver, second: SimObserver): Required<SimObserver> {
  return {
    onHandled(node) {
      first.onHandled?.(node);
      second.onHandled?.(node);
    },
    onSynced(node) {
      first.onSynced?.(node);
      second.onSynced?.(node);
    },
    onNote(node, event, detail) {
      first.onNote?.(node, event, detail);
      second.onNote?.(node, event, detail);
    },
    onProcess(node, what) {
      first.onProcess?.(node, what);
      second.onProcess?.(node, what);
    },
    onPowerLost(node, lostWrites, keptWrites) {
      first.onPowerLost?.(node, lostWrites, keptWrites);
      second.onPowerLost?.(node, lostWrites, keptWrites);
    },
    onSent(envelope) {
      first.onSent?.(envelope);
      second.onSent?.(envelope);
    },
    onCopied(envelope, copy) {
      first.onCopied?.(envelope, copy);
      second.onCopied?.(envelope, copy);
    },
    onReceived(message) {
      first.onReceived?.(message);
      second.onReceived?.(message);
    },
    onLost(envelope, why) {
      first.onLost?.(envelope, why);
      second.onLost?.(envelope, why);
    },
  };
}
