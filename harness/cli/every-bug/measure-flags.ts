import { UsageError } from "../../core/errors.ts";
import { MOST } from "../../core/plans/limits.ts";
import { integer, inUnit, positive } from "../../options/kinds.ts";
import { inGroup, option, toggle, type ValuesOf } from "../../options/option.ts";
import { flagsOf, type Given } from "../../options/parse-options.ts";

/** The extra flags of `run --every-bug`. */
export const MEASURE_FLAGS = inGroup("Measuring bug detection", {
  everyBug: toggle(
    "measure how often this run finds each planted bug, with --test-count runs per bug",
  ),
  jobs: option(integer(1, MOST.jobs), "with --every-bug: number of parallel runs", {
    defaultText: "one per core",
  }),
  budget: option(
    inUnit("seconds", positive()),
    "with --every-bug: start no new run after this many seconds",
    {
      defaultText: "no limit",
    },
  ),
  resume: toggle("with --every-bug: resume the last measurement of this system"),
});
export type MeasureFlags = ValuesOf<typeof MEASURE_FLAGS>;

/**
 * Returns null if --every-bug is not set.
 * @throws UsageError naming each invalid flag, or a flag that requires --every-bug.
 */
export function parseMeasureFlags(argv: Given): MeasureFlags | null {
  const flags = flagsOf("run")(MEASURE_FLAGS, argv);
  if (flags.everyBug) return flags;
  const [given] = Object.entries(flags).find(([, value]) => value) ?? [];
  if (given === undefined) return null;
  const length = given === "budget" ? "Set the length of a run with --time-limit. " : "";
  throw new UsageError(`--${given} requires --every-bug`, {
    hint: `${length}faultline run raft-kv --every-bug --test-count 10 measures how often live runs find planted bugs.`,
  });
}
