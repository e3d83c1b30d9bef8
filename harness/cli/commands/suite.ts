import type { CommandModule } from "yargs";
import { asJson } from "../../core/text/as-json.ts";
import { flagsOf } from "../../options/parse-options.ts";
import type { Command } from "../command.ts";
import { exitNow } from "../early-exit.ts";
import { declareFlags } from "../flags.ts";
import { print } from "../output.ts";
import { prepareSuiteRun } from "../suite/prepare-suite-run.ts";
import {
  MERGE_FLAGS,
  PLAN_FLAGS,
  parseSuiteFlags,
  SUITE_RUN_FLAGS,
  WORK_FLAGS,
} from "../suite/suite-flags.ts";
import { mergeSuites } from "../suite/suite-merge.ts";
import { plannedDocument, plannedText } from "../suite/suite-plan.ts";
import { runSuite } from "../suite/suite-run.ts";
import { runSuiteWorker } from "../suite/suite-work.ts";

export const suiteCommand: Command = {
  builder: (yargs) =>
    yargs
      .command(planCommand)
      .command(runCommand)
      .command(mergeCommand)
      .command(workCommand)
      .demandCommand(1, "Specify a subcommand: suite plan, suite run, suite merge or suite work.")
      .example("$0 suite plan nightly", "show the jobs and their estimated duration")
      .example("$0 suite run nightly --budget 3600", "run the suite for one hour")
      .example("$0 suite run nightly --shard 2/8 --out shard2", "run the second of eight shards")
      .example("$0 suite merge nightly shard1 shard2", "combine the results of two shards"),
  handler: () => {},
};

const planCommand: CommandModule = {
  command: "plan <name>",
  describe: "List the jobs in order with their estimated durations, without running them",
  builder: (yargs) => declareFlags(yargs, PLAN_FLAGS),
  handler: async (argv) => {
    const flags = parseSuiteFlags(argv);
    const { budgetMs, jobs, plan } = await prepareSuiteRun(flags, new Date());
    const planned = { ...plan, budgetMs, jobs };
    print(flags.json ? asJson(plannedDocument(planned)) : plannedText(planned));
  },
};

const runCommand: CommandModule = {
  command: "run <name>",
  describe: "Start a suite run, or resume an interrupted one",
  builder: (yargs) => declareFlags(yargs, SUITE_RUN_FLAGS),
  handler: async (argv) => {
    process.exitCode = await runSuite(parseSuiteFlags(argv));
  },
};

const mergeCommand: CommandModule = {
  command: "merge <name> <from..>",
  describe: "Merge the results of several shards and report on the whole suite run",
  builder: (yargs) =>
    declareFlags(yargs, MERGE_FLAGS).positional("from", {
      describe: "the --out folder of each shard",
      type: "string",
      array: true,
    }),
  handler: async (argv) => {
    process.exitCode = await mergeSuites(parseSuiteFlags(argv), argv.from as readonly string[]);
  },
};

const workCommand: CommandModule = {
  command: "work",
  describe:
    "Run jobs queued by `suite run --engine bullmq` and seeds queued by `hunt --redis`, until stopped",
  builder: (yargs) => declareFlags(yargs, WORK_FLAGS),
  handler: async (argv) => {
    // Exit explicitly: the Redis client would otherwise retry a lost connection forever.
    exitNow(await runSuiteWorker(flagsOf("suite work")(WORK_FLAGS, argv)));
  },
};
