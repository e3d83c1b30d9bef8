import type { Argv } from "yargs";
import { z } from "zod";
import { UsageError } from "../../core/errors.ts";

/** Declares the extra flags of `run --every-bug`. {@link parseMeasureFlags} validates their values. */
export function declareMeasureFlags<T>(yargs: Argv<T>): Argv<T> {
  return yargs
    .option("every-bug", {
      describe: "measure how often this run finds each planted bug, with --test-count runs per bug",
      type: "boolean",
      default: false,
    })
    .option("jobs", {
      describe: "with --every-bug: number of parallel runs [default: one per core]",
      requiresArg: true,
    })
    .option("budget", {
      describe: "with --every-bug: start no new run after this many seconds [default: no limit]",
      requiresArg: true,
    })
    .option("resume", {
      describe: "with --every-bug: resume the last measurement of this system",
      type: "boolean",
      default: false,
    });
}

const measureFlagsSchema = z.object({
  everyBug: z.boolean().default(false),
  jobs: z.coerce.number().int().positive().max(1_024).optional(),
  budget: z.coerce.number().positive().optional(),
  resume: z.boolean().default(false),
});

export interface MeasureFlags {
  /** Number of parallel runs, or null for one per core. A live run needs about two thirds of a core. */
  readonly jobs: number | null;
  /** No run starts after this time. Null means no limit. */
  readonly budgetMs: number | null;
  /** Whether to resume the last measurement instead of starting a new one. */
  readonly resume: boolean;
}

/**
 * Returns null if --every-bug is not set.
 * @throws UsageError naming each invalid flag, or a flag that requires --every-bug.
 */
export function parseMeasureFlags(argv: Readonly<Record<string, unknown>>): MeasureFlags | null {
  const parsed = measureFlagsSchema.safeParse(argv);
  if (!parsed.success) {
    const problems = parsed.error.issues.map(
      ({ message, path }) =>
        `--${String(path[0])} ${JSON.stringify(argv[String(path[0])])}: ${message}`,
    );
    throw new UsageError(problems.join("\n"), { hint: "faultline run --help lists all flags." });
  }
  const { budget, everyBug, jobs, resume } = parsed.data;
  if (everyBug)
    return { jobs: jobs ?? null, budgetMs: budget === undefined ? null : budget * 1_000, resume };
  const given = Object.entries({ budget, jobs, resume }).find(
    ([, value]) => value !== undefined && value !== false,
  );
  if (given === undefined) return null;
  throw new UsageError(`--${given[0]} requires --every-bug`, {
    hint: "faultline run raft-kv --every-bug --test-count 10 measures how often live runs find planted bugs.",
  });
}
