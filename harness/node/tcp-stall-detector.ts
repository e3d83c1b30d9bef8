/** A connection is stalled after this many checks without progress, following the check that first saw queued data. */
export const MIN_STALL_CHECKS = 2;

/** A snapshot of a connection's send state. Byte counts are measured from when it was opened. */
export interface SendState {
  /** Bytes written to the socket, whether or not they were sent. */
  readonly writtenBytes: number;
  /** Written bytes that the kernel has not accepted yet. */
  readonly unsentBytes: number;
  /** Bytes that the kernel has accepted and the peer has not acknowledged. */
  readonly unacknowledgedBytes: number;
}

/** Detects when one connection has stalled. */
export class StallDetector {
  readonly #stallChecks: number;
  #acknowledgedBytes = 0;
  #checksWithoutProgress = -1;

  constructor(stallChecks: number) {
    this.#stallChecks = stallChecks;
  }

  /** Call this at regular intervals. Returns true if the connection is stalled. */
  check({ writtenBytes, unsentBytes, unacknowledgedBytes }: SendState): boolean {
    const acknowledgedBytes = writtenBytes - unsentBytes - unacknowledgedBytes;
    const waits = unsentBytes + unacknowledgedBytes > 0;
    if (!waits || acknowledgedBytes > this.#acknowledgedBytes) this.#checksWithoutProgress = -1;
    // Compare with the previous check, not the maximum: this number can fall while a large write is partly accepted.
    this.#acknowledgedBytes = acknowledgedBytes;
    if (waits) this.#checksWithoutProgress++;
    return this.#checksWithoutProgress >= this.#stallChecks;
  }
}
