import type { Clock } from "../../core/time/clock.ts";
import { withDeadline } from "../../core/time/waiting.ts";
import { DEFAULT_SEED_TIMEOUT_S } from "../../options/hunt-options.ts";
import type { Activity } from "../../simulator/simulator.ts";

const STEP_MS = 1_000;

/**
 * Waits for a worker's run. The one-time setup does not count, because its roles have their own `readyTimeout`.
 * @throws Error if the run takes longer than the limit.
 */
export async function withinSeedLimit<T extends object>(
  running: Promise<T>,
  worker: { activity?(): Activity | undefined },
  clock: Clock,
  limitMs = DEFAULT_SEED_TIMEOUT_S * 1_000,
): Promise<T> {
  for (let leftMs = limitMs; leftMs > 0; ) {
    const result = await withDeadline(clock, Math.min(STEP_MS, leftMs), running, () => null);
    if (result !== null) return result;
    if (!worker.activity?.()?.isSetup) leftMs -= STEP_MS;
  }
  const doing = worker.activity?.()?.text ?? "running";
  throw new Error(
    `the seed was still ${doing} after ${limitMs / 1_000} s of real time; raise --seed-timeout`,
  );
}
