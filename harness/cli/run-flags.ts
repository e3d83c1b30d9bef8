import { SYSTEMS } from "../../systems-under-test/registry.ts";
import { flagsOf, type Given } from "../options/parse-options.ts";
import { RUN_FLAGS } from "../options/run-options.ts";
import { defaultsOf } from "../run/plan/run-defaults.ts";
import type { RunFlags } from "../run/plan/run-request.ts";
import type { System } from "../system/system.ts";

/**
 * Validates the flags and fills in defaults.
 * @param system provides its own defaults. Default: the built-in system that the flags name.
 * @throws UsageError naming each bad flag, its value and what was expected.
 */
export function parseRunFlags(argv: Given, system?: System): RunFlags {
  const defaults = defaultsOf(argv, system ?? SYSTEMS.find(({ name }) => name === argv.system));
  return {
    ...flagsOf("run")(RUN_FLAGS, argv, defaults),
    args: [argv["--"] ?? []].flat().map(String),
    isTimeLimitSet: argv.timeLimit !== undefined,
  };
}
