import { availableParallelism, loadavg } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

/** Above this load, nodes take seconds to start, elections fail, and runs find fewer bugs. */
const MAX_LOAD_PER_CORE = 2;
const POLL_MS = 5_000;

/** The load of the last minute, if it was high enough to distort a run. */
export function excessLoad(): number | null {
  const [load = 0] = loadavg();
  return load > MAX_LOAD_PER_CORE * availableParallelism() ? load : null;
}

export interface QuietOptions {
  /** Returns the one-minute load average. */
  readonly load?: () => number;
  readonly cores?: number;
  readonly pollMs?: number;
  /** The wait ends early once this returns true. */
  readonly isOver: () => boolean;
  readonly printStatus: (message: string) => void;
}

/** Waits until the machine's load is low enough for a measurement. Prints a message if it has to wait. */
export async function untilQuiet({
  cores = availableParallelism(),
  isOver,
  load = () => loadavg()[0] ?? 0,
  pollMs = POLL_MS,
  printStatus,
}: QuietOptions): Promise<void> {
  const maxLoad = MAX_LOAD_PER_CORE * cores;
  if (load() <= maxLoad) return;
  printStatus(
    `  Waiting: the load is ${load().toFixed(1)}, and above ${maxLoad} it distorts results.`,
  );
  while (load() > maxLoad && !isOver()) await sleep(pollMs);
}
