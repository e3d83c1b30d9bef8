import { SYSTEMS } from "../../../systems-under-test/registry.ts";
import { type HuntFlags, huntFlagsOf } from "../../hunt/hunt-request.ts";
import { HUNT_FLAGS } from "../../options/hunt-options.ts";
import { flagsOf, type Given } from "../../options/parse-options.ts";
import { builtInOrGiven } from "../../system/find-system.ts";
import type { System } from "../../system/system.ts";

/**
 * @param found Default: the built-in system that the flags name.
 * @throws UsageError naming each bad flag, its value and what was expected.
 */
export function parseHuntFlags(argv: Given, found?: System): HuntFlags {
  const values = flagsOf("hunt")(HUNT_FLAGS, argv);
  return huntFlagsOf(values, { system: found ?? builtInOrGiven(values, SYSTEMS) });
}
