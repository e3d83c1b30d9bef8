import type { Driver } from "../../cluster/driver.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { planOf } from "../../run/plan/plan.ts";
import type { RunFlags } from "../../run/plan/run-request.ts";
import { runArguments } from "../../run/plan/run-request.ts";
import type { PlantedBug, System } from "../../system/system.ts";
import { type Conditions, conditionsOf, type Trial } from "./trials.ts";

/** A pending run with one planted bug. */
export interface TrialTask {
  readonly bug: string;
  readonly seed: number;
  readonly conditions: Conditions;
  /** The command-line arguments for `faultline`. */
  readonly args: readonly string[];
  readonly plan: Plan;
}

/**
 * Orders the runs by seed and then by bug, so that an interrupted measurement has tried each bug equally often. Omits
 * the runs in `done`.
 */
export function trialQueue(
  flags: RunFlags,
  firstSeed: number,
  system: System,
  { capabilities }: Pick<Driver, "capabilities">,
  done: readonly Trial[],
): readonly TrialTask[] {
  const seeds = Array.from({ length: flags.testCount }, (_, test) => firstSeed + test);
  const tasks = seeds.flatMap((seed) =>
    system.bugs.map((bug): TrialTask => {
      const run = {
        ...withBugConditions(flags, bug),
        bugs: [...flags.bugs, bug.name],
        testCount: 1,
      };
      const plan = planOf(run, seed, new Date(), capabilities, system);
      const args = runArguments(run, seed, system);
      return { bug: bug.name, seed, conditions: conditionsOf(plan), args, plan };
    }),
  );
  const isSame = (task: TrialTask, trial: Trial): boolean =>
    trial.bug === task.bug &&
    trial.seed === task.seed &&
    JSON.stringify(trial.conditions) === JSON.stringify(task.conditions);
  return tasks.filter((task) => !done.some((trial) => isSame(task, trial)));
}

/** Applies the settings and workload that the bug needs, unless the user has specified them. */
export function withBugConditions(
  flags: RunFlags,
  { settings = {}, workload }: PlantedBug,
): RunFlags {
  return {
    ...flags,
    ...(flags.workload === undefined && workload !== undefined ? { workload } : {}),
    settings: Object.keys(flags.settings).length > 0 ? flags.settings : settings,
  };
}
