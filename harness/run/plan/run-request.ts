import { argumentsOf } from "../../options/command-line.ts";
import type { ValuesOf } from "../../options/option.ts";
import { type Given, parseOptions } from "../../options/parse-options.ts";
import { RUN_FLAGS } from "../../options/run-options.ts";
import type { System } from "../../system/system.ts";
import { defaultsOf } from "./run-defaults.ts";

/** Everything that the user can say about a run, validated and with its defaults. */
export interface RunFlags extends ValuesOf<typeof RUN_FLAGS> {
  /** The arguments of a `--bin` program. */
  readonly args: readonly string[];
  /** Whether the user gave `timeLimit`, which is then never extended. */
  readonly isTimeLimitSet: boolean;
}

/** The flags of a run that is described in code. @throws UsageError for an unknown or invalid option. */
export function runFlagsOf(options: Given, system?: Pick<System, "runDefaults">): RunFlags {
  const values = parseOptions(RUN_FLAGS, options, defaultsOf(options, system));
  return { ...values, args: [], isTimeLimitSet: options.timeLimit !== undefined };
}

/** The options that do not change what happens in a run. */
const NOT_REPEATED = new Set([
  ...Object.entries(RUN_FLAGS).flatMap(([name, { group }]) => (group === "Output" ? name : [])),
  "testCount",
  "checkDeterminism",
  "dryRun",
  "seed",
]);

/** The values that a command needs in order to repeat a run, apart from its seed. */
export function repeatedOf(values: object): Given {
  return Object.fromEntries(Object.entries(values).filter(([name]) => !NOT_REPEATED.has(name)));
}

/** The `faultline` arguments that repeat a run: the flags that differ from the defaults, and its seed. */
export function runArguments(
  flags: RunFlags,
  seed: number,
  system: Pick<System, "runDefaults">,
): readonly string[] {
  const { args, bin, isTimeLimitSet, workload } = flags;
  const defaults = {
    ...defaultsOf({ bin, workload }, system),
    ...(isTimeLimitSet && { timeLimit: null }),
  };
  const changed = argumentsOf(RUN_FLAGS, repeatedOf(flags), defaults);
  return ["run", ...changed, "--seed", String(seed), ...(args.length > 0 ? ["--", ...args] : [])];
}
