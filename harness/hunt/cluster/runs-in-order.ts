import { rmSync } from "node:fs";
import type { ClusterRun } from "./cluster-run.ts";
import { errorOf, MAX_SPOILED_RUNS, type RunsOptions } from "./hunt-runs.ts";
import type { PlannedRun, Search } from "./search.ts";

export interface OrderedRunsOptions extends Omit<RunsOptions, "search" | "timeLimitMs"> {
  readonly search: Pick<Search, "abandon" | "hasFailed" | "learn" | "next">;
  /** Fires when the budget is spent. */
  readonly budget: AbortSignal;
  readonly printStatus: (line: string) => void;
}

interface Task {
  readonly planned: PlannedRun;
  /** Null if the run has no result, because the hunt ended first. */
  readonly result: Promise<ClusterRun | null>;
}

/** The search plans in virtual time alone. */
const NO_DEADLINE = { leftMs: Infinity, overheadMs: 0 };
/** A hunt that one run held up has tested far less than its budget suggests. */
const SLOW_RUN = { leastMs: 60_000, shareOfHunt: 1 / 2 } as const;

/**
 * Keeps `jobs` simulations busy. The search learns in the order of seeds, and stays a fixed number of plans ahead, so no
 * plan depends on which run was faster. The budget only ends the hunt, and never its first run.
 * Without a number of seeds, the result depends on time anyway, so a violation waits only for the first and simplest run.
 * @throws if the first cluster does not start.
 */
export async function huntRunsInOrder(options: OrderedRunsOptions): Promise<void> {
  const { budget, elapsedMs, jobs, keepGoing, search, seedCount } = options;
  const stop = new AbortController();
  const interrupt = AbortSignal.any([options.interrupt, stop.signal]);
  const inTurn = limitedTo(jobs);
  const tasks: Task[] = [];
  let [plannedCount, spoiledRuns, hasResult] = [0, 0, false];
  const reported = new Set<PlannedRun>();
  const report = (planned: PlannedRun, run: ClusterRun): void => {
    if (reported.has(planned)) return;
    reported.add(planned);
    options.onResult(planned, run);
    if (run.summary.valid === false && !keepGoing) stop.abort();
  };
  const reportEarly = (planned: PlannedRun, run: ClusterRun | null): ClusterRun | null => {
    const mayOvertake =
      seedCount === null && hasResult && tasks.some((it) => it.planned === planned);
    if (mayOvertake && run?.summary.valid === false && !stop.signal.aborted) report(planned, run);
    return run;
  };
  const planAhead = (): void => {
    const ahead = plansAhead(jobs, plannedCount - tasks.length);
    while (tasks.length < ahead && plannedCount < (seedCount ?? Infinity)) {
      if (interrupt.aborted || (budget.aborted && plannedCount > 0)) return;
      const planned = search.next(NO_DEADLINE);
      const result = inTurn(() => simulate(planned, { ...options, interrupt })).then((run) =>
        reportEarly(planned, run),
      );
      // The error is thrown when its run is next in order.
      result.catch(() => {});
      tasks.push({ planned, result });
      plannedCount++;
    }
  };
  try {
    for (planAhead(); tasks.length > 0; planAhead()) {
      const { planned, result } = tasks.shift() as Task;
      const run = await result;
      if (run === null || (stop.signal.aborted && !reported.has(planned))) {
        search.abandon(planned, true);
        discard(run);
        continue;
      }
      const { error, isSkipped } = run;
      spoiledRuns = error || run.hasProblems ? spoiledRuns + 1 : 0;
      const isOver = spoiledRuns >= MAX_SPOILED_RUNS && !(isSkipped && hasResult);
      if (error && !hasResult && (isOver || !isSkipped)) throw errorOf(error);
      search.hasFailed ||= run.failures.length > 0 || Boolean(run.summary.known?.length);
      hasResult ||= !isSkipped;
      if (run.observation.workMs > 0) search.learn(planned, run.observation, elapsedMs());
      else search.abandon(planned);
      report(planned, run);
      if (isOver) stop.abort();
    }
  } finally {
    stop.abort();
    const unreported = tasks.filter(({ planned }) => !reported.has(planned));
    await Promise.allSettled(unreported.map(({ result }) => result.then(discard)));
  }
}

/**
 * With extra plans, one long run does not leave the other jobs idle. There are fewer at first, because the first runs
 * teach the search most, and differ least in length.
 */
function plansAhead(jobs: number, finishedCount: number): number {
  return 1 + (jobs - 1) * (finishedCount < 2 * jobs ? 2 : 6);
}

async function simulate(
  planned: PlannedRun,
  { budget, elapsedMs, interrupt, onStart, printStatus, runner }: OrderedRunsOptions,
): Promise<ClusterRun | null> {
  const ending = planned.isFirst ? interrupt : AbortSignal.any([interrupt, budget]);
  if (ending.aborted) return null;
  onStart(planned);
  const startedMs = elapsedMs();
  const run = await runner(planned, { interrupt: ending });
  if (!ending.aborted || !(run.wasInterrupted || run.error)) return run;
  const hasFailed = run.summary.valid === false;
  if (hasFailed && interrupt.aborted) return run;
  const tookMs = elapsedMs() - startedMs;
  const isSlow = tookMs > Math.max(SLOW_RUN.leastMs, SLOW_RUN.shareOfHunt * elapsedMs());
  if (isSlow && !hasFailed && run.folder)
    printStatus(
      `Seed ${planned.plan.seed} had not finished after ${Math.round(tookMs / 1_000)} s, and is not counted. Its logs are in ${run.folder}.`,
    );
  else discard(run);
  // A replay executes the whole plan, so it must find the whole run's history and hash.
  return hasFailed ? runner(planned, { interrupt }) : null;
}

function discard(run: ClusterRun | null): void {
  if (run?.folder) rmSync(run.folder, { recursive: true, force: true });
}

/** Starts the given functions in order, with at most `count` at a time. */
export function limitedTo(count: number) {
  const waiting: (() => void)[] = [];
  let free = count;
  return async <T>(work: () => Promise<T>): Promise<T> => {
    if (free > 0) free--;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await work();
    } finally {
      const next = waiting.shift();
      if (next) next();
      else free++;
    }
  };
}
