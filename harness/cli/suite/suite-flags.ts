import type { Argv } from "yargs";
import { z } from "zod";
import { STORED_RUN_NAME } from "../../api/compat/old-suite-keys.ts";
import { UsageError } from "../../core/errors.ts";
import { MOST } from "../../core/plans/limits.ts";
import type { Shard } from "../../suite/order.ts";
import { validatedRunName } from "../../suite/suite-run-names.ts";
import { CONFIG_FILE } from "../../system/load-config.ts";

/** Declares the flags shared by the `suite` subcommands. {@link parseSuiteFlags} validates their values. */
export function declareSuiteFlags(yargs: Argv): Argv {
  return yargs
    .positional("name", { describe: "name of a suite in the configuration file", type: "string" })
    .option("config", { describe: "configuration file", default: CONFIG_FILE, requiresArg: true })
    .option("out", {
      describe: "folder for the suite results",
      default: "results/suites",
      requiresArg: true,
    })
    .option("run-name", {
      describe: "name of the suite run [default: the interrupted run, or today's date]",
      requiresArg: true,
      type: "string",
    })
    .option(STORED_RUN_NAME, { hidden: true, requiresArg: true, type: "string" })
    .option("budget", { describe: "override the time budget, in seconds", requiresArg: true })
    .option("shard", { describe: "run one shard, such as 2/8", requiresArg: true, type: "string" })
    .option("json", { type: "boolean", default: false, describe: "print JSON on stdout" });
}

const shard = z
  .string()
  .regex(/^[1-9]\d*\/[1-9]\d*$/, "expected a shard number and a shard count, such as 2/8")
  .transform((text): Shard => {
    const [index = 1, count = 1] = text.split("/").map(Number);
    return { index, count };
  })
  .refine(({ count, index }) => index <= count, "the shard number exceeds the shard count");

const suiteFlagsSchema = z.object({
  name: z.string(),
  config: z.string(),
  out: z.string(),
  runName: z.coerce.string().optional(),
  budget: z.coerce.number().positive().max(MOST.timeLimitS).optional(),
  shard: shard.default({ index: 1, count: 1 }),
  json: z.boolean(),
  jobs: z.coerce.number().int().positive().max(MOST.jobs).optional(),
  engine: z.enum(["local", "bullmq"]).default("local"),
  redis: z.string().optional(),
});
export type SuiteFlags = z.infer<typeof suiteFlagsSchema>;

/** @throws UsageError naming each bad flag, its value and what was expected. */
export function parseSuiteFlags(argv: Readonly<Record<string, unknown>>): SuiteFlags {
  const parsed = suiteFlagsSchema.safeParse({ runName: argv[STORED_RUN_NAME], ...argv });
  if (!parsed.success) {
    const problems = parsed.error.issues.map(
      ({ path, message }) =>
        `--${String(path[0])} ${JSON.stringify(argv[String(path[0])])}: ${message}`,
    );
    throw new UsageError(problems.join("\n"), {
      hint: "faultline suite run --help lists all flags.",
    });
  }
  if (parsed.data.runName !== undefined) validatedRunName(parsed.data.runName);
  return parsed.data;
}
