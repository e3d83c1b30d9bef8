import type { Argv } from "yargs";
import { UsageError } from "../../core/errors.ts";
import { MOST } from "../../core/plans/limits.ts";
import { SERVICE_SHRINK_BUDGET, SHRINK_BUDGET } from "../../hunt/shrink/shrink-run.ts";
import { SEARCH } from "../../options/hunt-options.ts";
import { integer, text } from "../../options/kinds.ts";
import { inGroup, option, toggle, type ValuesOf } from "../../options/option.ts";
import { flagsOf, type Given } from "../../options/parse-options.ts";
import { DRIVER, JSON_FLAG, SUBJECT } from "../../options/run-options.ts";
import { declareFlags } from "../flags.ts";

export const LIVE_SHRINK_SECONDS = 300;

const REPLAY_FLAGS = {
  run: option(text("a path"), "a run folder (results/latest) or a plan.json", {
    isPositional: true,
    isRequired: true,
  }),
  ...DRIVER,
  on: {
    ...DRIVER.on,
    help: "driver: sim, or local, docker or kubernetes to repeat the operations and faults on real nodes",
    default: "sim" as const,
  },
  ...inGroup("Shrinking", {
    shrink: toggle("reduce the run to the smallest run with the same violation"),
    shrinkEvents: option(
      integer(1),
      "maximum number of simulated events to spend on shrinking",
      budget("events"),
    ),
    shrinkTime: option(
      integer(1, MOST.timeLimitS),
      "maximum number of seconds to spend on shrinking on real nodes",
      { defaultText: `${LIVE_SHRINK_SECONDS}` },
    ),
    shrinkRuns: option(integer(1), "maximum number of runs to spend on shrinking", budget("runs")),
    jobs: SEARCH.jobs,
  }),
  out: SUBJECT.out,
  ...JSON_FLAG,
};
export type ReplayFlags = ValuesOf<typeof REPLAY_FLAGS>;

export function declareReplayFlags(yargs: Argv): Argv {
  return declareFlags(yargs, REPLAY_FLAGS)
    .example("$0 replay results/latest", "repeat the latest run and compare the result")
    .example("$0 replay results/latest --shrink", "find the smallest run with the same violation")
    .example("$0 replay plan.json --on local", "inject the same faults into real processes")
    .example("$0 replay results/latest --shrink --on docker", "shrink a run in containers");
}

function budget(limit: "events" | "runs"): { readonly defaultText: string } {
  return {
    defaultText: `${SHRINK_BUDGET[limit]}; ${SERVICE_SHRINK_BUDGET[limit]} for Node.js services`,
  };
}

/** @throws UsageError naming each bad flag, its value and what was expected. */
export function parseReplayFlags(argv: Given): ReplayFlags {
  const flags = flagsOf("replay")(REPLAY_FLAGS, argv);
  const { on, shrink, shrinkEvents, shrinkTime } = flags;
  if (on !== "sim" && shrinkEvents !== undefined)
    throw new UsageError(`--shrink-events does not work with --on ${on}`, {
      hint: "On real nodes, limit shrinking with --shrink-time SECONDS or --shrink-runs.",
    });
  if (shrinkTime !== undefined && (on === "sim" || !shrink))
    throw new UsageError("--shrink-time applies only to shrinking on real nodes", {
      hint: "Pass --shrink with --on local or --on docker. In the simulator, use --shrink-runs.",
    });
  return flags;
}
