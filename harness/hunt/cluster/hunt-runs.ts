import { HarnessError, UsageError } from "../../core/errors.ts";
import { median } from "../../core/values/statistics.ts";
import type { ClusterHunt } from "./cluster-request.ts";
import type { ClusterRun, ClusterRunner } from "./cluster-run.ts";
import type { Observation } from "./observe.ts";
import type { PlannedRun, Search } from "./search.ts";

export interface RunsOptions
  extends Pick<ClusterHunt, "jobs" | "keepGoing" | "seedCount" | "timeLimitMs"> {
  readonly search: Pick<Search, "learn" | "next">;
  readonly runner: (
    planned: PlannedRun,
    observers: Parameters<ClusterRunner>[1],
  ) => Promise<ClusterRun>;
  readonly elapsedMs: () => number;
  readonly interrupt: AbortSignal;
  readonly onStart: (planned: PlannedRun) => void;
  readonly onResult: (planned: PlannedRun, run: ClusterRun) => void;
}

/** A shorter run would be mostly its start. */
const SHORTEST_RUN_MS = 8_000;
/** To exceed the budget by this share is better than to leave the time of a whole run unused. */
const OVERRUN = 0.05;
/** After this many runs in a row that did not start or had problems, the machine or the client needs a fix. */
export const MAX_SPOILED_RUNS = 3;

/**
 * Keeps `jobs` real clusters busy until the budget is spent or a run fails. Each run is checked while the next one starts.
 * @throws if the first cluster does not start.
 */
export async function huntRuns(options: RunsOptions): Promise<void> {
  const { elapsedMs, jobs, keepGoing, runner, search, seedCount, timeLimitMs } = options;
  const stop = new AbortController();
  const interrupt = AbortSignal.any([options.interrupt, stop.signal]);
  const errors: unknown[] = [];
  /** The time that each run took besides its workloads. */
  const overheadsMs: number[] = [];
  let longestCheckMs = 0;
  let startedCount = 0;
  let spoiledRuns = 0;

  const runOne = async (planned: PlannedRun, onFree: () => void): Promise<void> => {
    const startedMs = elapsedMs();
    let stoppedMs: number | undefined;
    const onStopped = (observation: Observation): void => {
      if (stoppedMs !== undefined || observation.workMs === 0) return;
      stoppedMs = elapsedMs();
      overheadsMs.push(elapsedMs() - startedMs - observation.workMs);
      search.learn(planned, observation, elapsedMs());
    };
    options.onStart(planned);
    const run = await runner(planned, {
      interrupt,
      onStopped(observation) {
        onStopped(observation);
        onFree();
      },
    });
    onStopped(run.observation);
    const { error, summary } = run;
    if (summary.valid === true)
      longestCheckMs = Math.max(longestCheckMs, elapsedMs() - (stoppedMs ?? Infinity));
    // A run that was cut short says nothing, unless it has already failed.
    if (interrupt.aborted && (run.wasInterrupted || error) && summary.valid !== false) return;
    if (error && planned.isFirst) throw errorOf(error);
    spoiledRuns = error || run.hasProblems ? spoiledRuns + 1 : 0;
    options.onResult(planned, run);
    if (spoiledRuns >= MAX_SPOILED_RUNS || (summary.valid === false && !keepGoing)) stop.abort();
  };

  const keepBusy = async (): Promise<void> => {
    let checking: Promise<void> = Promise.resolve();
    while (!interrupt.aborted && startedCount < (seedCount ?? Infinity)) {
      // One slow recovery must not count as the usual overhead.
      const overheadMs = median(overheadsMs) ?? 0;
      // The next cluster may be larger than the usual one, and the last check overlaps with no run.
      const reserveMs = Math.min(Math.max(0, ...overheadsMs), 2 * overheadMs) + longestCheckMs;
      const fittingMs = (timeLimitMs ?? Infinity) - elapsedMs() - reserveMs;
      if (startedCount > 0 && fittingMs + OVERRUN * (timeLimitMs ?? 0) < SHORTEST_RUN_MS) break;
      const leftMs = startedCount > 0 ? Math.max(SHORTEST_RUN_MS, fittingMs) : fittingMs;
      startedCount++;
      const previous = checking;
      await new Promise<void>((onFree) => {
        const start = async () => runOne(search.next({ leftMs, overheadMs }), onFree);
        checking = start()
          .catch((thrown) => {
            errors.push(thrown);
            stop.abort();
          })
          .finally(onFree);
      });
      await previous;
    }
    await checking;
  };

  await Promise.all(Array.from({ length: jobs }, keepBusy));
  if (errors.length > 0) throw errors[0];
}

export function errorOf({ exitCode, hint, message }: NonNullable<ClusterRun["error"]>): Error {
  return new (exitCode === 254 ? UsageError : HarnessError)(message, hint ? { hint } : {});
}
