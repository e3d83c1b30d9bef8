import { z } from "zod";

/** How a job ended. `infrastructure` is a failure of the environment, not of the system or the suite. */
export const OUTCOMES = ["violation", "unknown", "infrastructure", "not-run", "passed"] as const;
export type Outcome = (typeof OUTCOMES)[number];

/** Why a job was scheduled. */
export const REASONS_TO_RUN = [
  "canary",
  "failing",
  "regression",
  "hunt",
  "stalest",
  "fill",
] as const;
export type ReasonToRun = (typeof REASONS_TO_RUN)[number];

const violationSchema = z.object({
  checker: z.string(),
  anomaly: z.string(),
  shape: z.string(),
  workload: z.string(),
});
const repeatsSchema = z.object({ failures: z.number(), runs: z.number() });

/** The fields of a result that describe one violation. */
export const jobFindSchema = z.object({
  violation: violationSchema,
  reason: z.string(),
  seed: z.number(),
  folder: z.string().nullable(),
  reproduce: z.string(),
  repeats: repeatsSchema.exactOptional(),
});
export type JobFind = Readonly<z.infer<typeof jobFindSchema>>;

export const jobResultSchema = z
  .object({
    /** The raw outcome, before it is compared with the job's expected outcome. */
    outcome: z.enum(["violation", "unknown", "infrastructure", "passed"]),
    reason: z.string(),
    /** Set if the outcome is unknown only because a fault had no effect or no operation succeeded during it. */
    isTooThin: z.literal(true).exactOptional(),
    /** For a violation, the seed of the failing run, which need not be the job's first seed. */
    seed: z.number().int().nonnegative(),
    violation: violationSchema.nullable(),
    /** The job's violations after the first. */
    others: z.array(jobFindSchema).readonly().exactOptional(),
    /** Why the job would be unknown without its violations. A quarantine does not excuse that. */
    doubt: z.string().exactOptional(),
    runs: z.number().int().nonnegative(),
    ops: z.object({ invoked: z.number(), ok: z.number(), info: z.number() }),
    faultsVerified: z.number().int().nonnegative(),
    durationMs: z.number().nonnegative(),
    /** The folder of the last run, relative to the suite folder. Null if there is none. */
    folder: z.string().nullable(),
    reproduce: z.string(),
    /** A hunt's page, relative to the suite folder. */
    page: z.string().exactOptional(),
    /** How often a hunt's violation appeared again while it was shrunk. */
    repeats: repeatsSchema.exactOptional(),
  })
  .readonly();

/** The summary of one attempt at a job. Histories and reports stay in the run folder. */
export type JobResult = z.infer<typeof jobResultSchema>;

/** One attempt at a job. It is plain data, so it can be sent to another machine. */
export interface JobAttempt {
  readonly suite: string;
  readonly runName: string;
  readonly cell: string;
  readonly args: readonly string[];
  readonly seed: number;
  /** Starts at 1. Each attempt runs once and has its own result. */
  readonly attempt: number;
  /** A job that takes longer than this is considered hung. */
  readonly limitMs: number;
  /** When the suite run first started (ISO 8601, UTC). A worker may have the folders of an older one with the same name. */
  readonly suiteStartedAt?: string | undefined;
}

/** Runs a job locally or remotely. Rejects only when aborted: every other failure is returned as a result. */
export type JobRunner = (job: JobAttempt, abort: AbortSignal) => Promise<JobResult>;

/** Adds the violations that the result lacks. A violation counts however the job ended. */
export function withFinds(result: JobResult, finds: readonly JobFind[]): JobResult {
  const { isTooThin: _, others: earlier = [], ...rest } = result;
  const distinct = new Map<string, JobFind>();
  for (const find of [
    ...(result.violation ? [jobFindSchema.parse(result)] : []),
    ...earlier,
    ...finds,
  ]) {
    const { anomaly, checker, shape, workload } = find.violation;
    // A hunt's shape is the whole name of the failure.
    const key = workload === "hunt" ? shape : `${checker}/${anomaly} ${shape}`;
    if (!distinct.get(key)?.folder) distinct.set(key, find);
  }
  const [first, ...others] = distinct.values();
  return first
    ? { ...rest, ...first, outcome: "violation", ...(others.length > 0 && { others }) }
    : result;
}
