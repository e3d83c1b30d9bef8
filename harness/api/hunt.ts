import type { FaultName } from "../core/faults.ts";
import type { Validity } from "../core/verdict.ts";
import { huntReport } from "../hunt/hunt-report.ts";
import { huntFlagsOf, huntFlagsSchema } from "../hunt/hunt-request.ts";
import { huntForSmallest } from "../hunt/hunt-smallest.ts";
import { saveAndShrink, searchSeeds } from "../hunt/search-seeds.ts";
import { parsedOptions, type RunOptions, requestOf } from "./run-options.ts";

/** What is looked for, and how long: each option is a flag of `faultline hunt`, and has its default. Times are seconds. */
export interface HuntOptions
  extends Pick<RunOptions, "bugs" | "log" | "out" | "seed" | "settings" | "signal"> {
  /** One that comes with Faultline: the simulator sees into no other. */
  readonly system: string;
  readonly workload?: string;
  /** Left out: all. */
  readonly nemesis?: "none" | "all" | readonly FaultName[];
  /** How many runs. Left out: as many as `timeLimit` allows. */
  readonly seeds?: number;
  /** Left out: 60, or none where there are `seeds`. */
  readonly timeLimit?: number;
  /** Virtual seconds of faults that a run has, at most. */
  readonly runTime?: number;
  /** Processes that simulate. Left out: one for each core. */
  readonly jobs?: number;
  /** Collects violations that differ, instead of stopping at the first. */
  readonly keepGoing?: boolean;
  /** False: the run that was found is not made smaller. */
  readonly shrink?: boolean;
}

/** What came of a hunt. */
export interface HuntResult {
  /** False: something was found. `"unknown"`: some runs could not be decided. */
  readonly valid: Validity;
  readonly seeds: number;
  /** The folders of the runs that were found, made as small as they get: {@link replay} takes them. */
  readonly finds: readonly Find[];
  /** What `faultline hunt` prints in the end. */
  readonly summary: string;
}

/** A run that goes wrong. */
export interface Find {
  /** What is wrong, in a form by which runs can be compared: `linearizable/nonlinearizable`. */
  readonly fingerprint: string | null;
  readonly reason: string;
  readonly seed: number;
  readonly folder: string;
}

/**
 * Looks for a run that goes wrong, one seed after the other in the simulator, and makes it small.
 *
 * @throws UsageError for what does not exist, or is no option.
 */
export async function hunt(options: HuntOptions): Promise<HuntResult> {
  const { jobs, keepGoing, runTime, seeds, shrink, timeLimit, ...run } = options;
  const { log = () => {}, signal } = run;
  const { flags } = await requestOf({ nemesis: "all", ...run, on: "sim" });
  const asked = { jobs, keepGoing, runTime, seeds, shrink, timeLimit };
  const limits = parsedOptions(huntFlagsSchema, asked, "hunt");
  const interrupt = signal ?? new AbortController().signal;
  const { catches, result } = await huntForSmallest(huntFlagsOf(limits, flags), (each) =>
    searchSeeds(each, { interrupt, say: log }, saveAndShrink),
  );
  return {
    valid: catches.length > 0 ? false : result.tally.unknown > 0 ? "unknown" : true,
    seeds: result.tally.seeds,
    finds: catches.map(({ run: found, shrunk }) => {
      const { fingerprint, folder, plan, reason } = shrunk?.kind === "shrunk" ? shrunk.run : found;
      return { fingerprint, reason, seed: plan.seed, folder };
    }),
    summary: huntReport(result, catches),
  };
}
