import { argumentsOf } from "../options/command-line.ts";
import { HUNT_FLAGS } from "../options/hunt-options.ts";
import type { Given } from "../options/parse-options.ts";
import { RUN_FLAGS } from "../options/run-options.ts";
import type { SuiteJob } from "./jobs.ts";

/** The options of the run or hunt that a job stands for. */
export function jobOptions(job: SuiteJob): Given {
  const { bug, driver, nemesis, nemesisInterval, options, workload, ...others } = job;
  const { hunt, settings, system, timeLimit } = job;
  // A hunt that stopped at a quarantined violation would hide all others.
  if (hunt !== undefined)
    return { ...options, keepGoing: true, system, settings, on: driver, budget: timeLimit };
  return {
    ...options,
    ...Object.fromEntries(Object.entries(others).filter(([name]) => name in RUN_FLAGS)),
    on: driver,
    bugs: bug ?? undefined,
    workload: workload ?? undefined,
    faults: nemesis ?? undefined,
    faultInterval: nemesisInterval,
  };
}

/** Returns the `faultline` arguments that run a job, for the child process or for a user to copy. */
export function jobCommand(job: SuiteJob, seed: number): readonly string[] {
  const [command, flags] = job.hunt === undefined ? ["run", RUN_FLAGS] : ["hunt", HUNT_FLAGS];
  return [command, ...argumentsOf(flags, jobOptions(job)), "--seed", String(seed)];
}
