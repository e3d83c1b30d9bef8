import type { Validity } from "../core/verdicts/verdict.ts";
import { huntReport } from "../hunt/hunt-report.ts";
import { huntFlagsOf, huntFlagsSchema } from "../hunt/hunt-request.ts";
import { huntForSmallest } from "../hunt/hunt-smallest.ts";
import { saveAndShrink, searchSeeds } from "../hunt/search-seeds.ts";
import { isInThisProcess } from "../hunt/subject.ts";
import { unmetGoals } from "../simulator/engine/sometimes.ts";
import { parsedOptions, type RunOptions, requestOf } from "./run-options.ts";
import { testCommand } from "./run-result.ts";

/** The options of a hunt. Each matches a flag of `faultline hunt` and has the same default, so `nemesis` is `all`. Times are in seconds. */
export interface HuntOptions
  extends Pick<
    RunOptions,
    | "bugs"
    | "config"
    | "log"
    | "nemesis"
    | "nodeCount"
    | "out"
    | "seed"
    | "settings"
    | "signal"
    | "system"
    | "workload"
  > {
  /** The number of runs. Default: as many as fit in `timeLimit`. */
  readonly seeds?: number;
  /** Default: 60, or no limit if `seeds` is set. */
  readonly timeLimit?: number;
  /** The maximum duration of a run's fault phase, in virtual seconds. */
  readonly runTime?: number;
  /** The number of simulator processes. Default: one per CPU core. Definitions that are values run in this process. */
  readonly jobs?: number;
  /** Collects distinct violations instead of stopping at the first. */
  readonly keepGoing?: boolean;
  /** Set to false to keep a failing run as it is, without shrinking it. */
  readonly shrink?: boolean;
}

/** The result of a hunt. */
export interface HuntResult {
  /** False if a violation was found. `"unknown"` if none was found but some runs were inconclusive, or many were idle. */
  readonly valid: Validity;
  readonly seeds: number;
  /** The failing runs, after shrinking. Pass a run's folder to {@link replay}. */
  readonly finds: readonly HuntFinding[];
  /** The messages of the `sometimes` assertions whose condition was never true. */
  readonly neverHeld: readonly string[];
  /** The summary that `faultline hunt` prints. */
  readonly summary: string;
}

/** A failing run that a hunt found. */
export interface HuntFinding {
  /** Identifies the kind of violation, for comparing runs: `linearizable/nonlinearizable`. */
  readonly fingerprint: string | null;
  readonly reason: string;
  readonly seed: number;
  readonly folder: string;
}

/**
 * Runs one seed after another in the deterministic simulator until a run fails, and then shrinks that run.
 * @throws UsageError for an unknown name or an invalid option.
 */
export async function hunt(options: HuntOptions): Promise<HuntResult> {
  const { jobs, keepGoing, runTime, seeds, shrink, timeLimit, ...run } = options;
  const { log = () => {}, signal } = run;
  const { flags, ...subject } = await requestOf({ nemesis: "all", ...run, on: "sim" });
  const given = { jobs, keepGoing, runTime, seeds, shrink, timeLimit };
  const limits = parsedOptions(huntFlagsSchema, given, "hunt");
  const commandFor = isInThisProcess(subject) ? testCommand : undefined;
  const interrupt = signal ?? new AbortController().signal;
  const { catches, result } = await huntForSmallest(
    { ...huntFlagsOf(limits, flags, subject), commandFor },
    (each, workers) => searchSeeds(each, workers, { interrupt, printStatus: log }, saveAndShrink),
  );
  return {
    valid: catches.length > 0 ? false : result.tally.isInconclusive ? "unknown" : true,
    seeds: result.tally.seeds,
    finds: catches.map(({ run: found, shrunk }) => {
      const { fingerprint, folder, plan, reason } = shrunk?.kind === "shrunk" ? shrunk.run : found;
      return { fingerprint, reason, seed: plan.seed, folder };
    }),
    neverHeld: unmetGoals(result.tally.marks),
    summary: huntReport(result, catches),
  };
}
