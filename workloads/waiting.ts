import { UsageError } from "../harness/core/errors.ts";
import { faultRecords } from "../harness/core/faults/faults.ts";
import type { History } from "../harness/core/history/history.ts";
import { NS_PER_MS } from "../harness/core/ids.ts";
import { durationMs } from "../harness/core/plans/thresholds.ts";
import { sleep } from "../harness/core/time/waiting.ts";
import type { RunningTest } from "./workload.ts";

/** A number of seconds, or a text such as `500ms`, `30s`, `2m` or `1h`. */
export type Duration = number | `${number}${"ms" | "s" | "m" | "h"}`;

const FIRST_PAUSE_MS = 50;
const LONGEST_PAUSE_MS = { real: 1_000, simulated: 10_000 };
const PROGRESS_EVERY_MS = 10_000;

/** @throws UsageError if the value of `option` is no duration. */
export function millisecondsOf(option: string, given: Duration): number {
  const ms = given === 0 ? 0 : durationMs(typeof given === "number" ? `${given}s` : given);
  if (ms !== null) return ms;
  throw new UsageError(`${option} is ${JSON.stringify(given)}, which is not a duration`, {
    hint: 'Write a number of seconds, or a text such as "30s" or "2m".',
  });
}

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

/** A lock or a delay that was set under a wrong clock ends later by up to the distance between the run's clocks. */
export function clockSpreadMs(history: History): number {
  const offsets = faultRecords(history)
    .filter(({ record }) => record.fault === "clock")
    .flatMap(({ record }) =>
      Object.values<{ offsetMs?: number }>(Object(record.effect).disturbances ?? {}),
    )
    .map(({ offsetMs = 0 }) => offsetMs);
  return Math.ceil(Math.max(0, ...offsets) - Math.min(0, ...offsets));
}

/** @throws UsageError if a workload that waits is used outside a run. */
export function runningTest({ run }: { readonly run?: RunningTest }): RunningTest {
  if (run !== undefined) return run;
  throw new UsageError("This workload waits on the clock of a run, but its options have no `run`");
}
