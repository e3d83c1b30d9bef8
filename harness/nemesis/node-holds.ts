import type { FaultName } from "../core/faults/faults.ts";
import type { NodeId } from "../core/ids.ts";

/** `recovering`: a fault is waiting for the node to come back, and would wait forever if another fault stopped it. */
type Hold = "taken" | "recovering";

/**
 * Tracks which faults hold which nodes, across all lanes of a run. Without it, two faults that kill or pause the same
 * node would interfere: one restarts the node that the other just killed, or both restart it at once.
 */
export class NodeHolds {
  readonly #holds = new Map<NodeId, Map<FaultName, Hold>>();

  /** True if the node is not recovering, and is held only by `fault` itself or by faults in `over`. */
  mayTake(node: NodeId, fault: FaultName, over: readonly FaultName[]): boolean {
    const holds = [...(this.#holds.get(node) ?? [])];
    return holds.every(
      ([holder, hold]) => hold === "taken" && (holder === fault || over.includes(holder)),
    );
  }

  isHeldBy(node: NodeId, fault: FaultName): boolean {
    return this.#holds.get(node)?.has(fault) === true;
  }

  take(node: NodeId, fault: FaultName): void {
    this.#set(node, fault, "taken");
  }

  /** Blocks all faults from taking the node until `take` or `release` is called. */
  beginRecovery(node: NodeId, fault: FaultName): void {
    this.#set(node, fault, "recovering");
  }

  release(node: NodeId, fault: FaultName): void {
    this.#holds.get(node)?.delete(fault);
  }

  #set(node: NodeId, fault: FaultName, hold: Hold): void {
    const holds = this.#holds.get(node) ?? new Map<FaultName, Hold>();
    this.#holds.set(node, holds.set(fault, hold));
  }
}
