import { MOST } from "../../core/plans/limits.ts";
import { STORED_RUN_NAME } from "../../core/suites/stored-keys.ts";
import { integer, oneOf, seconds, text } from "../../options/kinds.ts";
import { option, type ValuesOf } from "../../options/option.ts";
import { flagsOf, type Given } from "../../options/parse-options.ts";
import { JSON_FLAG } from "../../options/run-options.ts";
import type { Shard } from "../../suite/order.ts";
import { validatedRunName } from "../../suite/suite-run-names.ts";
import { CONFIG_FILE } from "../../system/load-config.ts";

const written = text("a shard number and a shard count, such as 2/8", /^[1-9]\d*\/[1-9]\d*$/);
const shard = {
  ...written,
  schema: written.schema
    .transform((it): Shard => {
      const [index = 1, count = 1] = it.split("/").map(Number);
      return { index, count };
    })
    .refine(({ count, index }) => index <= count, "the shard number exceeds the shard count"),
};

const out = option(text("a path"), "folder for the suite results", { default: "results/suites" });
const jobs = option(integer(1, MOST.jobs), "number of jobs to run in parallel", {
  defaultText: "the suite's setting, or half the cores",
});
const redis = option(
  text("a URL"),
  "URL of the Redis server that holds the job queue: redis://host:6379",
);

export const MERGE_FLAGS = {
  name: option(text("a name"), "name of a suite in the configuration file", {
    isPositional: true,
    isRequired: true,
  }),
  config: option(text("a path"), "configuration file", { default: CONFIG_FILE }),
  out,
  runName: option(text("a name"), "name of the suite run", {
    formerly: STORED_RUN_NAME,
    defaultText: "the interrupted run, or today's date",
  }),
  budget: option(seconds(), "override the time budget, in seconds"),
  shard: option(shard, "run one shard, such as 2/8", { default: { index: 1, count: 1 } }),
  ...JSON_FLAG,
};

export const PLAN_FLAGS = { ...MERGE_FLAGS, jobs };

export const SUITE_RUN_FLAGS = {
  ...PLAN_FLAGS,
  redis,
  engine: option(
    oneOf(["local", "bullmq"]),
    "where jobs run: local (this machine) or bullmq (on workers, through --redis)",
    { default: "local" },
  ),
};
export type SuiteFlags = ValuesOf<typeof SUITE_RUN_FLAGS>;

export const WORK_FLAGS = {
  jobs: option(integer(1, MOST.jobs), jobs.help, { default: 1 }),
  clusters: option(
    integer(0, MOST.jobs),
    "number of real clusters to run at once for `hunt --redis`",
    { default: 0 },
  ),
  redis,
  out: { ...out, help: "folder on this machine for the run folders" },
};

/** @throws UsageError naming each bad flag, its value and what was expected. */
export function parseSuiteFlags(argv: Given): SuiteFlags {
  const flags = flagsOf("suite run")(SUITE_RUN_FLAGS, argv);
  if (flags.runName !== undefined) validatedRunName(flags.runName);
  return flags;
}
