import type { Argv } from "yargs";
import { UsageError } from "../../core/errors.ts";
import type { Plan } from "../../core/plans/plan.ts";
import {
  SERVICE_SHRINK_BUDGET,
  SHRINK_BUDGET,
} from "../../hunt/independent-seeds/shrink/shrink-run.ts";
import { SEARCH, STEPPED_SHRINK_BUDGET_S } from "../../options/hunt-options.ts";
import { commaSeparated, integer, oneOf, seconds, text } from "../../options/kinds.ts";
import { inGroup, option, toggle, type ValuesOf } from "../../options/option.ts";
import { flagsOf, type Given } from "../../options/parse-options.ts";
import { DRIVER, JSON_FLAG, SUBJECT } from "../../options/run-options.ts";
import { declareFlags } from "../flags.ts";

export const LIVE_SHRINK_SECONDS = 300;

export const REPLAY_FLAGS = {
  run: option(text("a path"), "a run folder (results/latest) or a plan.json", {
    isPositional: true,
    isRequired: true,
  }),
  ...DRIVER,
  ...inGroup("System", {
    on: option(
      oneOf(["local", "docker", "kubernetes", "sim"]),
      "driver: sim, or local, docker or kubernetes to repeat the operations and faults on real nodes",
      { defaultText: "sim; the recorded driver if a shipped system needs it" },
    ),
  }),
  ...inGroup("Shrinking", {
    shrink: toggle("reduce the run to the smallest run with the same violation"),
    shrinkEvents: option(
      integer(1),
      "maximum number of simulated events to spend on shrinking",
      budget("events"),
    ),
    shrinkTime: option(
      seconds(1),
      "maximum number of seconds to spend on shrinking on real nodes, or of simulated binaries",
      { defaultText: `${LIVE_SHRINK_SECONDS}; ${STEPPED_SHRINK_BUDGET_S} for simulated binaries` },
    ),
    shrinkRuns: option(integer(1), "maximum number of runs to spend on shrinking", budget("runs")),
    jobs: SEARCH.jobs,
  }),
  ...inGroup("Debugging", {
    trace: toggle("print every event of the run, with its number and its line of code"),
    node: option(commaSeparated("api1,db1"), "with --trace: print only the events of these nodes"),
    from: option(seconds(0, Infinity), "with --trace: omit the events before this second"),
    to: option(seconds(0, Infinity), "with --trace: omit the events after this second"),
    breakAt: option(
      integer(0),
      "stop at the event with this number: wait for a debugger, or save the core file and data of a binary",
    ),
    inspectPort: option(integer(0, 65_535), "with --break-at: the debugger's port, or 0 for any", {
      defaultText: "9229",
    }),
    saveTest: option(
      text("a path"),
      "write a vitest test to this file that fails until the violation is fixed; shrinks the run first if needed",
    ),
  }),
  out: SUBJECT.out,
  ...JSON_FLAG,
};
export type ReplayFlags = ValuesOf<typeof REPLAY_FLAGS> & { readonly on: Plan["driver"] };

export function declareReplayFlags(yargs: Argv): Argv {
  return declareFlags(yargs, REPLAY_FLAGS)
    .example("$0 replay results/latest", "repeat the latest run and compare the result")
    .example("$0 replay results/latest --shrink", "find the smallest run with the same violation")
    .example("$0 replay results/latest --trace --node api1", "print what one node did")
    .example("$0 replay results/latest --break-at 42", "stop in a debugger before event 42")
    .example("$0 replay results/latest --save-test bug.test.ts", "write a regression test")
    .example("$0 replay plan.json --on local", "inject the same faults into real processes")
    .example("$0 replay results/latest --shrink --on docker", "shrink a run in containers");
}

function budget(limit: "events" | "runs"): { readonly defaultText: string } {
  return {
    defaultText: `${SHRINK_BUDGET[limit]}; ${SERVICE_SHRINK_BUDGET[limit]} for Node.js services`,
  };
}

/**
 * @param driverFor the default driver for the run at a path.
 * @throws UsageError naming each bad flag, its value and what was expected.
 */
export function parseReplayFlags(
  argv: Given,
  driverFor: (run: string) => Plan["driver"],
): ReplayFlags {
  const given = flagsOf("replay")(REPLAY_FLAGS, argv);
  const needsSimulator = given.trace || (given.breakAt ?? given.shrinkEvents) !== undefined;
  const flags = { ...given, on: given.on ?? (needsSimulator ? "sim" : driverFor(given.run)) };
  if (flags.on !== "sim") assertShrinkLimits(flags, true);
  if (flags.shrinkTime !== undefined && !flags.shrink && flags.saveTest === undefined)
    throw new UsageError("--shrink-time applies only to shrinking", { hint: "Add --shrink." });
  assertInspectable(flags);
  return flags;
}

/** @param isCluster whether the nodes are real, or simulated binaries. @throws UsageError for a limit of the other shrinker. */
export function assertShrinkLimits(
  { on, shrinkEvents, shrinkTime }: ReplayFlags,
  isCluster: boolean,
): void {
  if (isCluster && shrinkEvents !== undefined)
    throw new UsageError(
      `--shrink-events does not work with ${on === "sim" ? "binaries" : `--on ${on}`}`,
      {
        hint: "Limit shrinking with --shrink-time SECONDS or --shrink-runs.",
      },
    );
  if (!isCluster && shrinkTime !== undefined)
    throw new UsageError(
      "--shrink-time applies only to shrinking on real nodes, and of simulated binaries",
      {
        hint: "Pass --shrink with --on local or --on docker. In the simulator, use --shrink-runs.",
      },
    );
}

function assertInspectable(flags: ReplayFlags): void {
  const { breakAt, from, inspectPort, node, on, shrink, to, trace } = flags;
  const refuse = (message: string, hint: string): never => {
    throw new UsageError(message, { hint });
  };
  if (!trace && (node ?? from ?? to) !== undefined)
    refuse("--node, --from and --to filter a trace", "Add --trace.");
  if (breakAt === undefined && inspectPort !== undefined)
    refuse("--inspect-port applies only to --break-at", "Add --break-at EVENT.");
  if ((from ?? 0) > (to ?? Infinity)) refuse(`--from ${from} is after --to ${to}`, "Swap them.");
  if (!trace && breakAt === undefined) return;
  const flag = trace ? "--trace" : "--break-at";
  if (on !== "sim")
    refuse(`${flag} does not work with --on ${on}`, "It needs the simulator. Remove --on.");
  if (shrink)
    refuse(`${flag} does not work with --shrink`, "Shrink first, and then replay the shrunk run.");
  if (flags.saveTest !== undefined)
    refuse(`${flag} does not work with --save-test`, "Run them one after the other.");
  if (trace && breakAt !== undefined)
    refuse(
      "--trace does not work with --break-at",
      "Use --trace to find the event's number, and then --break-at.",
    );
}
