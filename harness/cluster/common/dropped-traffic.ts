import type { Grudge, Verification } from "../cluster.ts";

/** Adds the count of a partition that has ended. It is also part of the evidence, which the history records. */
export function withDroppedTraffic(
  verification: Verification,
  droppedTraffic: number,
): Verification {
  const evidence = { ...verification.evidence, droppedTraffic };
  return { ...verification, droppedTraffic, evidence };
}

/** Attributes dropped messages to partitions, for a network that has only a running total. */
export class DroppedMessages {
  #isPartitioned = false;
  #totalBefore = 0;

  /**
   * Call this when `grudge` takes effect.
   * @returns the number of messages that the previous partition dropped. Null if `grudge` starts a partition and
   * replaces none.
   */
  onPartition(grudge: Grudge, total: number): number | null {
    const isFirst = grudge.size > 0 && !this.#isPartitioned;
    const dropped = total - this.#totalBefore;
    this.#isPartitioned = grudge.size > 0;
    this.#totalBefore = total;
    return isFirst ? null : dropped;
  }
}
