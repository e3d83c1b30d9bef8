import { availableParallelism } from "node:os";
import { plannedStartTime } from "../core/plans/start-time.ts";
import { DEFAULT_BUDGET_S, type HUNT_FLAGS, type HUNT_OPTIONS } from "../options/hunt-options.ts";
import { mapOptions, type ValuesOf } from "../options/option.ts";
import type { Given } from "../options/parse-options.ts";
import { VARIED } from "../options/run-options.ts";
import { type RunFlags, runFlagsOf } from "../run/plan/run-request.ts";
import type { HuntWorker } from "./independent-seeds/hunt.ts";
import type { Subject } from "./subject.ts";

/** In virtual time. */
export const DEFAULT_RUN_TIME_MS = 8_000;

/** Simulator processes on other machines. */
export interface RemoteWorkers {
  readonly size: number;
  take(): HuntWorker;
}

export interface HuntFlags {
  /** Null to continue until the budget is spent. */
  readonly seedCount: number | null;
  /** Null to continue until all seeds have run. */
  readonly timeLimitMs: number | null;
  /** Maximum duration of one run, in virtual time. Null to use the planted bug's duration or the default. */
  readonly runTimeMs: number | null;
  readonly seedTimeoutMs?: number | undefined;
  readonly jobs: number;
  /** The URL of the Redis server through which other machines simulate the seeds. Default: this machine does. */
  readonly redis?: string | undefined;
  /** The workers behind `redis`, once it is connected. Violations are still saved and shrunk on this machine. */
  readonly remote?: RemoteWorkers;
  /** One hunt for each planted bug. */
  readonly everyBug: boolean;
  /** One hunt for each configuration that the system defines. */
  readonly everyConfiguration: boolean;
  /** Whether some seeds of a Node.js service inject faults at its I/O events. */
  readonly ioFaults: boolean;
  readonly keepGoing: boolean;
  readonly shrink: boolean;
  /** Whether this search only looks for a smaller run than one that was found, and so prints no steps. */
  readonly isFollowUp?: boolean;
  readonly firstSeed: number;
  /** The flags that all runs share. */
  readonly run: RunFlags;
  /** The values that the user gave to options that otherwise vary by seed. The others are undefined. */
  readonly fixed: Given;
  readonly subject: Subject;
  /** The command that repeats a seed. Default: a `faultline hunt` command. */
  readonly commandFor?: ((seed: number) => string) | undefined;
}

/** The options of `hunt()`, or those of `faultline hunt`, which has a few more. */
export type HuntValues = ValuesOf<typeof HUNT_OPTIONS> & Partial<ValuesOf<typeof HUNT_FLAGS>>;

export function huntFlagsOf(values: HuntValues, subject: Subject): HuntFlags {
  const {
    budget,
    everyBug = false,
    everyConfiguration = false,
    ioFaults,
    jobs = availableParallelism(),
    keepGoing,
    redis,
    runTime,
    seeds = null,
    seedTimeout,
    shrink,
    feedback: _feedback,
    coverage: _coverage,
    focus: _focus,
    prune: _prune,
    shrinkBudget: _shrinkBudget,
    ...ofRuns
  } = values;
  const given: Given = ofRuns;
  const start = plannedStartTime(values.startTime ?? subject.system.startTime, new Date());
  const budgetS = budget ?? (seeds === null ? DEFAULT_BUDGET_S : null);
  return {
    everyBug,
    everyConfiguration,
    ioFaults,
    jobs,
    keepGoing,
    redis,
    shrink,
    subject,
    seedCount: seeds,
    seedTimeoutMs: seedTimeout && seedTimeout * 1_000,
    run: runFlagsOf({ system: subject.system.name, ...ofRuns, ...start, on: "sim" }),
    fixed: mapOptions(VARIED, (_, name) => given[name]),
    firstSeed: values.seed ?? 1,
    runTimeMs: runTime === undefined ? null : Math.round(runTime * 1_000),
    timeLimitMs: budgetS === null ? null : Math.round(budgetS * 1_000),
  };
}
