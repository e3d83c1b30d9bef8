// The options of a hunt: those of its search, and those that it shares with a run.

import { MOST } from "../core/plans/limits.ts";
import { integer, oneOf, seconds, text } from "./kinds.ts";
import { inGroup, mapOptions, type Option, option, toggle } from "./option.ts";
import { COMMON, DRIVER, JSON_FLAG, RUN_FLAGS, SUBJECT, VARIED } from "./run-options.ts";

export const DEFAULT_BUDGET_S = 60;
/** Longer than any checker's timeout. */
export const DEFAULT_SEED_TIMEOUT_S = 120;
export const REAL_BUDGET_S = 600;
export const SHRINK_BUDGET_S = 300;
/** Leaves time to replay the result within three minutes. */
export const STEPPED_SHRINK_BUDGET_S = 150;

export const SEARCH = inGroup("Search", {
  seeds: option(integer(1, MOST.runs), "number of runs", {
    defaultText: "as many as fit in the budget",
  }),
  budget: option(seconds(), "seconds to search", {
    formerly: "timeLimit",
    defaultText: `${DEFAULT_BUDGET_S}; ${REAL_BUDGET_S} on real nodes and for binaries; unlimited with --seeds`,
  }),
  runTime: option(seconds(0.1, 3_600), "maximum seconds of faults per run", {
    defaultText: "8; 4 for Node.js services; about a minute on real nodes and for binaries",
  }),
  seedTimeout: option(
    seconds(),
    "real seconds for one simulated seed, without the one-time setup",
    {
      defaultText: `${DEFAULT_SEED_TIMEOUT_S}; for binaries, 400 plus 20 times the run's virtual time`,
    },
  ),
  jobs: option(integer(1, MOST.jobs), "number of simulator processes, or of real clusters", {
    short: "j",
    defaultText: "one process per core, for binaries as far as memory allows; one real cluster",
  }),
  ioFaults: toggle(
    "in some seeds, inject faults just before or after a Node.js service's socket writes and file changes",
    { default: true },
  ),
  keepGoing: toggle("collect all distinct violations instead of stopping at the first"),
  shrink: toggle("reduce a failing run to the smallest run with the same violation", {
    default: true,
  }),
});

/** Without their defaults, so that a value is there only if the user gave it. */
type Varied = {
  [Name in keyof typeof VARIED]: (typeof VARIED)[Name] extends Option<infer Input, infer Value>
    ? Option<Input, Value | undefined>
    : never;
};

/** The options of each run of a hunt. */
const EACH_RUN = {
  ...SUBJECT,
  nodeCount: { ...SUBJECT.nodeCount, defaultText: "varies by seed; 3 for Node.js services" },
  settings: { ...SUBJECT.settings, defaultText: "varies by seed" },
  seed: {
    ...SUBJECT.seed,
    group: "Search" as const,
    help: "the first seed",
    defaultText: "1; on real nodes and for binaries, after the last hunt's",
  },
  faults: { ...SUBJECT.faults, default: "all", defaultText: "all; each seed uses some of them" },
  ...(mapOptions(VARIED, ({ default: _, ...it }) => ({
    ...it,
    defaultText: "varies by seed",
  })) as Varied),
  ...COMMON,
  checkerTimeout: { ...COMMON.checkerTimeout, default: 20 },
};

/** The options of `hunt()`. */
export const HUNT_OPTIONS = {
  ...EACH_RUN,
  ...SEARCH,
  ...DRIVER,
  ...inGroup("System", {
    on: option(oneOf(["local", "docker", "kubernetes", "sim"]), DRIVER.on.help, {
      defaultText:
        "sim; docker, or else local, for a shipped server that is not simulated or has a version",
    }),
  }),
  ...inGroup("Search", {
    feedback: toggle(
      "on real nodes and for binaries: aim at the I/O sites and log lines of earlier runs",
      {
        default: true,
      },
    ),
    prune: toggle(
      "on real nodes and for binaries: past 500 MB, keep only the plan and verdict of older passing runs",
      { default: true },
    ),
    coverage: toggle("for simulated binaries: report the code that the hunt never ran", {
      default: true,
    }),
    focus: option(
      text("a part of a file's path or of a function's name, or a regular expression"),
      "for simulated binaries: stall threads and report coverage only in the files or functions that match",
      { defaultText: "the program and its dependencies" },
    ),
    shrinkBudget: option(seconds(), "on real nodes, and for binaries: seconds to shrink", {
      defaultText: `${SHRINK_BUDGET_S}; ${STEPPED_SHRINK_BUDGET_S} in the simulator, or half of the budget with --keep-going`,
    }),
  }),
};

/** The flags of `faultline hunt`. */
export const HUNT_FLAGS = {
  system: RUN_FLAGS.system,
  bin: RUN_FLAGS.bin,
  initTimeout: RUN_FLAGS.initTimeout,
  ...HUNT_OPTIONS,
  ...inGroup("Search", {
    redis: option(
      text("a URL"),
      "split the seeds among the machines that run `faultline suite work` with this Redis URL",
    ),
  }),
  ...inGroup("System", {
    everyBug: toggle("hunt for each planted bug of the system in turn, and print a table"),
    everyConfiguration: toggle(
      "hunt in each configuration of the system, and print which consistency models held",
    ),
  }),
  ...JSON_FLAG,
};
