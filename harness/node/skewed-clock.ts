import type { NodeClock } from "./program.ts";

/** The error of a wall clock: `offsetMs` now, growing by `driftPpm` microseconds per second. */
export interface ClockSkew {
  readonly offsetMs: number;
  readonly driftPpm: number;
}

export const NO_SKEW: ClockSkew = { offsetMs: 0, driftPpm: 0 };

const ONE_MILLION = 1_000_000;

/** A clock whose wall time has an adjustable skew. Its monotonic time always comes from `base` unchanged. */
export class SkewedClock implements NodeClock {
  readonly #base: NodeClock;
  #skew: ClockSkew = NO_SKEW;
  #sinceMs = 0;

  constructor(base: NodeClock, skew: ClockSkew) {
    this.#base = base;
    this.skew(skew);
  }

  monotonic(): number {
    return this.#base.monotonic();
  }

  realtime(): number {
    const { offsetMs } = skewAfter(this.#skew, this.#base.monotonic() - this.#sinceMs);
    return this.#base.realtime() + offsetMs;
  }

  /** Replaces the skew, starting now. */
  skew(skew: ClockSkew): void {
    this.#skew = skew;
    this.#sinceMs = this.#base.monotonic();
  }
}

/** The skew after drifting for `elapsedMs`. The offset is rounded down to whole milliseconds. */
export function skewAfter({ offsetMs, driftPpm }: ClockSkew, elapsedMs: number): ClockSkew {
  return { offsetMs: offsetMs + Math.floor((elapsedMs * driftPpm) / ONE_MILLION), driftPpm };
}
