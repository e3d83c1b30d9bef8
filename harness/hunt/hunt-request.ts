import { availableParallelism } from "node:os";
import { z } from "zod";
import { MOST } from "../core/plans/limits.ts";
import type { RunFlags } from "../run/plan/run-request.ts";
import type { HuntWorker } from "./hunt.ts";
import type { Subject } from "./subject.ts";

const DEFAULT_TIME_LIMIT_S = 60;
/** In virtual time. */
export const DEFAULT_RUN_TIME_MS = 8_000;

/** Simulator processes on other machines. */
export interface RemoteWorkers {
  readonly size: number;
  take(): HuntWorker;
}

export interface HuntFlags {
  /** Null to continue until the time limit. */
  readonly seedCount: number | null;
  /** Null to continue until all seeds have run. */
  readonly timeLimitMs: number | null;
  /** Maximum duration of one run, in virtual time. Null to use the planted bug's duration or the default. */
  readonly runTimeMs: number | null;
  readonly jobs: number;
  /** The URL of the Redis server through which other machines simulate the seeds. Default: this machine does. */
  readonly redis?: string | undefined;
  /** The workers behind `redis`, once it is connected. Violations are still saved and shrunk on this machine. */
  readonly remote?: RemoteWorkers;
  /** One hunt for each planted bug. */
  readonly everyBug: boolean;
  /** One hunt for each configuration that the system defines. */
  readonly everyConfiguration: boolean;
  readonly keepGoing: boolean;
  readonly shrink: boolean;
  /** If false, the nodes' internal state is not checked, only the client history. */
  readonly invariants: boolean;
  readonly firstSeed: number;
  /** The flags that all runs share. */
  readonly run: RunFlags;
  readonly subject: Subject;
  /** The command that repeats a seed. Default: a `faultline hunt` command. */
  readonly commandFor?: ((seed: number) => string) | undefined;
}

const count = z.coerce.number().int().positive();
/** The options of the hunt itself, as opposed to those of its runs. */
export const huntFlagsSchema = z.object({
  seeds: count.max(MOST.runs).optional(),
  timeLimit: z.coerce.number().positive().max(MOST.timeLimitS).optional(),
  runTime: z.coerce.number().min(0.1).max(3_600).optional(),
  jobs: count.max(MOST.jobs).optional(),
  redis: z.string().optional(),
  everyBug: z.boolean().default(false),
  everyConfiguration: z.boolean().default(false),
  keepGoing: z.boolean().default(false),
  invariants: z.boolean().default(true),
  shrink: z.boolean().default(true),
});

/** @param run the flags that all runs share. */
export function huntFlagsOf(
  options: z.infer<typeof huntFlagsSchema>,
  run: RunFlags,
  subject: Subject,
): HuntFlags {
  const { jobs = availableParallelism(), runTime, seeds = null, timeLimit, ...switches } = options;
  const timeLimitS = timeLimit ?? (seeds === null ? DEFAULT_TIME_LIMIT_S : null);
  return {
    ...switches,
    seedCount: seeds,
    jobs,
    run,
    subject,
    firstSeed: run.seed ?? 1,
    runTimeMs: runTime === undefined ? null : Math.round(runTime * 1_000),
    timeLimitMs: timeLimitS === null ? null : Math.round(timeLimitS * 1_000),
  };
}
