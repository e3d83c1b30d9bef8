import type { TimeNs } from "../ids.ts";

export type Cancel = () => void;

/**
 * The only source of time in the harness. Real runs use {@link RealClock}, and simulated runs use a clock that jumps
 * from event to event. Callers must not depend on which one they have.
 */
export interface Clock {
  /** Monotonic nanoseconds since the clock was created. */
  now(): TimeNs;
  /** Calls `run` once, at `at` or as soon as possible afterward. Returns a function that cancels the call. */
  schedule(at: TimeNs, run: () => void): Cancel;
}
