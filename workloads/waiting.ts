import { UsageError } from "../harness/core/errors.ts";
import { NS_PER_MS } from "../harness/core/ids.ts";
import { sleep } from "../harness/core/time/waiting.ts";
import type { RunningTest } from "./workload.ts";

const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = { real: 1_000, simulated: 10_000 };
const PROGRESS_EVERY_MS = 10_000;

/**
 * Repeats `attempt`, with growing pauses, until it returns null or the run is interrupted. All attempts belong to one
 * operation, so none of them counts as a failure, and a shrunk schedule waits as long as its run needs.
 * @param attempt receives the time since the first attempt, and returns what it is still waiting for.
 */
export async function poll(
  { clock, interrupt, isSimulated, log }: RunningTest,
  attempt: (waitedMs: number) => Promise<string | null>,
): Promise<void> {
  const startNs = clock.now();
  const longestMs = LONGEST_PAUSE_MS[isSimulated ? "simulated" : "real"];
  let reportedMs = 0;
  while (!interrupt.aborted) {
    const waitedMs = Math.round((clock.now() - startNs) / NS_PER_MS);
    const pending = await attempt(waitedMs);
    if (pending === null) return;
    if (!isSimulated && waitedMs - reportedMs >= PROGRESS_EVERY_MS) {
      reportedMs = waitedMs;
      log(`Waiting for ${pending} (${Math.round(waitedMs / 1_000)} s).`);
    }
    const pauseMs = Math.min(Math.max(FIRST_PAUSE_MS, Math.round(waitedMs / 2)), longestMs);
    await sleep(clock, pauseMs, interrupt);
  }
}

/** @throws UsageError if a workload that waits is used outside a run. */
export function runningTest({ run }: { readonly run?: RunningTest }): RunningTest {
  if (run !== undefined) return run;
  throw new UsageError("This workload waits on the clock of a run, but its options have no `run`");
}
