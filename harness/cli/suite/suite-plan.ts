import { STORED_RUN_NAME } from "../../core/suites/stored-keys.ts";
import { plural } from "../../core/values/plural.ts";
import { neededMs } from "../../suite/estimate.ts";
import { jobCommand } from "../../suite/job-command.ts";
import type { Task } from "../../suite/order.ts";

/** The tasks and budget of a suite run that has not started. */
export interface PlannedSuiteRun {
  readonly suite: string;
  readonly runName: string;
  readonly budgetMs: number;
  readonly jobs: number;
  readonly tasks: readonly Task[];
}

/** Returns the tasks that fit into the budget, according to their estimated durations. */
export function fitting({ budgetMs, jobs, tasks }: PlannedSuiteRun): ReadonlySet<Task> {
  const busyMs = new Array<number>(jobs).fill(0);
  const fit = new Set<Task>();
  for (const task of tasks) {
    const next = busyMs.indexOf(Math.min(...busyMs));
    const endMs = (busyMs[next] ?? 0) + neededMs(task);
    if (task.why !== "canary" && endMs > budgetMs) continue;
    busyMs[next] = endMs;
    fit.add(task);
  }
  return fit;
}

/** The output of `suite plan --json`. */
export function plannedDocument(planned: PlannedSuiteRun): object {
  const { budgetMs, jobs, runName, suite, tasks } = planned;
  const fit = fitting(planned);
  return {
    schema: 1,
    suite,
    [STORED_RUN_NAME]: runName,
    budgetSeconds: budgetMs / 1_000,
    jobs,
    cells: tasks.map((task) => ({
      id: task.id,
      cell: task.cell.id,
      why: task.why,
      seed: task.seed,
      estimatedSeconds: Math.round(task.estimateMs / 1_000),
      fits: fit.has(task),
      command: ["faultline", ...jobCommand(task.cell, task.seed)],
    })),
  };
}

/** The text output of `suite plan`. */
export function plannedText(planned: PlannedSuiteRun): string {
  const { budgetMs, jobs, runName, suite, tasks } = planned;
  const fit = fitting(planned);
  const totalMs = tasks.reduce((sum, { estimateMs }) => sum + estimateMs, 0);
  const rows = tasks.map(
    (task) =>
      `  ${fit.has(task) ? " " : "-"} ${task.why.padEnd(10)} ${`${Math.round(task.estimateMs / 1_000)} s`.padStart(6)}  ${task.id}`,
  );
  const left = tasks.length - fit.size;
  return [
    `${suite}, run ${runName}: ${plural(tasks.length, "job")}, about ${Math.round(totalMs / 1_000)} s of work, ${jobs} at a time, budget ${budgetMs / 1_000} s`,
    ...rows,
    left === 0
      ? "All jobs fit into the budget."
      : `${plural(left, "job")} (-) will not fit into the budget.`,
    "",
  ].join("\n");
}
