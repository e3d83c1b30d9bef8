import { SYSTEMS } from "../../systems-under-test/registry.ts";
import type { Workload } from "../../workloads/registry.ts";
import { type CheckerOptions, withNamedModel } from "../checkers/catalog.ts";
import {
  type CheckSettings,
  type Chosen,
  checkHistory,
  chosenText,
  selectsCheckers,
  timeoutMsOf,
} from "../checkers/check-history.ts";
import { UsageError } from "../core/errors.ts";
import { skippedItemText } from "../core/history/skipped.ts";
import { MOST } from "../core/plans/limits.ts";
import type { CheckerResult, Validity } from "../core/verdicts/verdict.ts";
import { historyFileAt } from "../history/histories.ts";
import { claimsOfRun } from "../run/claims.ts";
import { isRunFolder } from "../run/folder/run-folder.ts";
import type { System } from "../system/system.ts";
import { checkRun } from "./check-run.ts";
import { resultOf } from "./run-result.ts";

/** How to read and check a recorded history. */
export interface CheckOptions extends CheckerOptions, CheckSettings {
  /** The result of `defineSystem`, if the run used one. */
  readonly system?: System;
  /** The result of `defineWorkload`, if the run used one. */
  readonly workload?: Workload;
}

/** The result of checking a recorded history. */
export interface CheckResult {
  /** `"unknown"`: the check is inconclusive, and `summary` says why. */
  readonly valid: Validity;
  /** Each checker's result, keyed by its name. */
  readonly results: Readonly<Record<string, CheckerResult>>;
  /** The verdict and its counterexamples. */
  readonly summary: string;
  /** The checker and model that were chosen from the data, and why. Missing if you named them. */
  readonly chosen?: Chosen;
  /** One message for each option that was ignored. Missing if there is none. */
  readonly warnings?: readonly string[];
}

/**
 * Checks a recorded history. A run folder is checked by the run's own checkers, and its report is written again. Any
 * other history is checked by the checkers that you name, or by the one that fits its operations.
 * @param recorded the folder of a run or of a Jepsen test, or a history in one of the formats that `faultline check` reads.
 * @throws UsageError for a malformed history, for data that fits no single checker, and for an unused option that could
 * change the verdict.
 */
export async function check(recorded: string, options: CheckOptions = {}): Promise<CheckResult> {
  const timeoutMs = timeoutMsOf(options);
  if (!(timeoutMs > 0 && timeoutMs <= 1_000 * MOST.timeLimitS))
    throw new UsageError(`checkerTimeout ${options.checkerTimeout} is out of range`, {
      hint: `Give a number of seconds above 0 and up to ${MOST.timeLimitS}, or a time such as "30s".`,
    });
  const named = {
    ...withNamedModel(options),
    claimsOfRun: (file: string) => claimsOfRun(file, async () => SYSTEMS),
  };
  if (isRunFolder(recorded) && !selectsCheckers(named)) {
    const { data, folder } = await checkRun(recorded, options, "options");
    const { summary, valid, verdict } = resultOf(data, folder);
    return { valid, results: verdict.checkers, summary };
  }
  const ignored = ignoredPartsOfRun(named);
  const { chosen, results, valid, ...report } = await checkHistory(historyFileAt(recorded), named);
  const warnings = [...ignored, ...report.warnings];
  const summary = [
    `${recorded}: ${valid}`,
    ...Object.entries(results).flatMap(([name, { findings = [], reason, setAside = [] }]) => [
      `${name}: ${reason ?? "holds"}`,
      ...findings.map(({ message }) => `  ${message}`),
      ...setAside.map((skipped) => `  not checked: ${skippedItemText(skipped)}`),
    ]),
    ...(chosen ? [chosenText(chosen)] : []),
    ...warnings.map((warning) => `Warning: ${warning}`),
  ].join("\n");
  return { valid, results, summary, ...(chosen && { chosen }), ...(warnings[0] && { warnings }) };
}

/** `system` and `workload` describe a run. Without its plan, nothing reads them. */
function ignoredPartsOfRun({ checkers, system, workload }: CheckOptions): readonly string[] {
  const why = "it applies only to a run folder that is checked by its own plan";
  if (workload !== undefined && checkers === undefined)
    throw new UsageError(`workload ${workload.name} cannot be used: ${why}`, {
      hint: "Pass the workload's checkers as checkers.",
    });
  const given = Object.entries({ system, workload }).filter(([, value]) => value !== undefined);
  return given.map(([name]) => `${name} is ignored: ${why}.`);
}
