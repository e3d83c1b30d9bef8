import { random, type Seed } from "../../core/random.ts";

/** How the threads of a run's nodes interleave. */
export interface Threading {
  /** The number that programs see. Only one thread runs at a time anyway. */
  readonly processors: number;
  /** Whether threads are stalled at any call and clock read while the workload runs, and not only at new files. */
  readonly stallsAnywhere: boolean;
}

export const PLAIN_THREADING: Threading = { processors: 1, stallsAnywhere: false };

/**
 * Runtimes make more calls on several processors, so most seeds stay plain. Two are enough for a race. With more,
 * a runtime can have an idle one while it waits for a stopped thread, and it then spins instead of yielding.
 */
const THREADINGS: readonly Threading[] = [
  ...Array.from({ length: 5 }, () => PLAIN_THREADING),
  ...[1, 2, 2].map((processors) => ({ processors, stallsAnywhere: true })),
];

export function threadingOf(seed: Seed): Threading {
  return random(seed, "threading").pick(THREADINGS);
}
