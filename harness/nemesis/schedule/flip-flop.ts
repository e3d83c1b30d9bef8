import { random, type Seed } from "../../core/random.ts";

export interface FlipFlops {
  /** The name of the fault. */
  readonly lane: string;
  readonly seed: Seed;
  readonly intervalMs: number;
}

/** The minimum duration of a fault, as a fraction of the interval, so that some operations run during it. */
const SHORTEST = 0.1;

/**
 * The start and stop times of a lane's n-th fault in a Jepsen-style schedule. The first fault starts immediately. Each
 * fault, and each gap between faults, lasts a random time of up to two intervals.
 */
export function flipFlop({ intervalMs, lane, seed }: FlipFlops, n: number) {
  const stream = random(seed, lane, "flip-flop");
  const randomMs = (): number => stream.below(2 * intervalMs);
  const shortestMs = Math.ceil(SHORTEST * intervalMs);
  let startMs = 0;
  for (let earlier = 0; earlier < n; earlier++)
    startMs += Math.max(shortestMs, randomMs()) + randomMs();
  return { startMs, stopMs: startMs + Math.max(shortestMs, randomMs()) };
}
