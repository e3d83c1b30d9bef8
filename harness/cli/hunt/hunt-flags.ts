import type { Argv } from "yargs";
import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { type HuntFlags, huntFlagsOf, huntFlagsSchema } from "../../hunt/hunt-request.ts";
import { RUN_DEFAULTS } from "../../run/plan/run-defaults.ts";
import { builtInOrGiven } from "../../system/find-system.ts";
import type { System } from "../../system/system.ts";
import { declareFlagGroups, invalidFlags, SHARED_FLAGS, toggle, valued } from "../flags.ts";
import { parseRunFlags } from "../run-flags.ts";

/** Declares the flags of `hunt`. Values are checked by {@link parseHuntFlags}. */
export function declareHuntFlags<T>(yargs: Argv<T>): Argv<T> {
  return declareFlagGroups(yargs, {
    Search: {
      seeds: valued("number of runs [default: as many as fit in the time limit]"),
      "time-limit": valued("seconds to search [default: 60; unlimited with --seeds]"),
      "run-time": valued(
        "maximum simulated seconds of faults per run [default: 8; 4 for Node.js services]",
      ),
      jobs: valued("number of simulator processes [default: one per core]", { alias: "j" }),
      redis: valued(
        "split the seeds among the machines that run `faultline suite work` with this Redis URL",
      ),
      seed: valued("the first seed [default: 1]"),
      "keep-going": toggle("collect all distinct violations instead of stopping at the first"),
      shrink: toggle("reduce a failing run to the smallest run with the same violation", true),
    },
    System: {
      config: valued("file that defines your own systems [default: faultline.config.ts]"),
      "node-count": valued("number of nodes [default: varies by seed; 3 for Node.js services]"),
      bug: SHARED_FLAGS.bug,
      set: valued(
        "fix a system setting for all runs, as key=value (repeatable) [default: varies by seed]",
      ),
      "every-bug": toggle("hunt for each planted bug of the system in turn, and print a table"),
      "every-configuration": toggle(
        "hunt in each configuration of the system, and print which consistency models held",
      ),
    },
    Workload: { workload: SHARED_FLAGS.workload },
    Faults: {
      faults: valued(
        "faults to choose from: a comma-separated list, all or none (see: faultline list faults)",
        { alias: "nemesis", default: "all" },
      ),
      "unbounded-damage": SHARED_FLAGS.unboundedDamage,
    },
    Checking: {
      invariants: toggle(
        "check the nodes' internal state after every event; --no-invariants checks only the client history",
        true,
      ),
      "checker-timeout": valued("seconds allowed for checking one run", { default: 20 }),
    },
    Output: { out: SHARED_FLAGS.out, json: toggle("print the result as JSON on stdout") },
  });
}

const SHARED_WITH_RUN = [
  ...["system", "config", "nodeCount", "seed", "bug", "set", "nemesis", "workload"],
  ...["checkerTimeout", "out", "json", "unboundedDamage"],
];

/** @throws UsageError naming each bad flag, its value and what was expected. */
export function parseHuntFlags(
  argv: Readonly<Record<string, unknown>>,
  system?: System,
): HuntFlags {
  const parsed = huntFlagsSchema.safeParse(argv);
  if (!parsed.success) throw invalidFlags("hunt", parsed.error, argv);
  const given = Object.fromEntries(SHARED_WITH_RUN.map((flag) => [flag, argv[flag]]));
  const run = parseRunFlags({ ...RUN_DEFAULTS, ...given, on: "sim" });
  return huntFlagsOf(parsed.data, run, { system: system ?? builtInOrGiven(run, SYSTEMS) });
}
