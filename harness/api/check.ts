import { SYSTEMS } from "../../systems-under-test/registry.ts";
import type { Workload } from "../../workloads/workload.ts";
import { composeCheckers, overall } from "../checkers/compose.ts";
import { CHECKERS } from "../checkers/registry.ts";
import { transactionModelsNamed } from "../checkers/transactions/transaction-models.ts";
import { UsageError } from "../core/errors.ts";
import { findNamed } from "../core/find-named.ts";
import type { History } from "../core/history/history.ts";
import { CHECKER_MEMORY_MB } from "../core/plans/limits.ts";
import { type CheckerResult, type Validity, withSkipped } from "../core/verdicts/verdict.ts";
import { readHistory } from "../history/reading/read-history.ts";
import { plantedBugDetection } from "../hunt/detection/planted-bugs.ts";
import { caseOf, recordedSystem } from "../run/case.ts";
import { type Chosen, chooseChecker, chosenText } from "../run/check/choose-checker.ts";
import {
  choiceOf,
  type GivenOptions,
  modelNamed,
  unusedOptions,
} from "../run/check/given-options.ts";
import { parseClaims } from "../run/claims.ts";
import { finish } from "../run/finish.ts";
import { isRunFolder, openRunFolder, readPlan } from "../run/folder/run-folder.ts";
import type { System } from "../system/system.ts";
import { type CheckerOptions, withNamedModel } from "./checker-options.ts";
import { resultOf } from "./run-result.ts";

/** How to read and check a recorded history. */
export interface CheckOptions extends CheckerOptions {
  /** The result of `defineSystem`, if the run used one. */
  readonly system?: System;
  /** The result of `defineWorkload`, if the run used one. */
  readonly workload?: Workload;
  /** Consistency models that must hold, as for `--claims`. */
  readonly claims?: readonly string[];
  /** Transaction models that must hold, as for `--consistency-models`. */
  readonly consistencyModels?: readonly string[];
  /** For `bank`: accounts may be overdrawn. Default: false. */
  readonly allowNegativeBalances?: boolean;
  /** For `bank`: the sum of all balances. */
  readonly totalAmount?: number;
  /** Field names in the file, as for `--field`: `{ key: "register" }`. */
  readonly fields?: Readonly<Record<string, string>>;
  /** Operation names in the file, as for `--op`: `{ increment: "add" }`. */
  readonly ops?: Readonly<Record<string, string>>;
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

type OptionsWithNamedModel = ReturnType<typeof withNamedModel<CheckOptions>>;

const TIMEOUT_MS = 60_000;

/**
 * Checks a recorded history. A run folder is checked by the run's own checkers, and its report is written again. Any
 * other history is checked by the checkers that you name, or by the one that fits its operations.
 * @param recorded the folder of a run, or a history in one of the formats that `faultline check` reads.
 * @throws UsageError for a malformed history, for data that fits no single checker, and for an unused option that could
 * change the verdict.
 */
export async function check(recorded: string, options: CheckOptions = {}): Promise<CheckResult> {
  const { checkers, claims, consistencyModels, fields, initial, model, ops } = options;
  const checkerOptions = [checkers, claims, consistencyModels, initial, model];
  const folder = isRunFolder(recorded) ? openRunFolder(recorded) : null;
  const history = await readHistory(folder?.file("history.jsonl") ?? recorded, { fields, ops });
  if (folder === null || checkerOptions.some((it) => it !== undefined))
    return checkHistory(recorded, history, withNamedModel(options));
  const unused = (["allowNegativeBalances", "totalAmount", "fields", "ops"] as const).find(
    (name) => options[name] !== undefined && options[name] !== false,
  );
  if (unused !== undefined)
    throw new UsageError(`${unused}: ${recorded} is a run, and its plan says how to check it`, {
      hint: "Remove the option, or name the checkers that it is for.",
    });
  const plan = readPlan(folder);
  const testCase = caseOf(plan, options.system ?? recordedSystem(plan, SYSTEMS), options.workload);
  const rates = plantedBugDetection(folder, testCase);
  const { summary, verdict } = resultOf(
    await finish(folder, testCase, history, null, rates),
    folder,
  );
  return { valid: verdict.valid, results: verdict.checkers, summary };
}

async function checkHistory(
  recorded: string,
  history: History,
  options: OptionsWithNamedModel,
): Promise<CheckResult> {
  if (history.columns.count === 0)
    return { valid: "unknown", results: {}, summary: `${recorded} has no operation` };
  const ignored = ignoredPartsOfRun(options);
  const given = givenIn(options);
  const { checkers } = options;
  const select = (name?: string) =>
    chooseChecker(history, name === undefined ? name : findNamed("checker", name, CHECKERS), given);
  const selections = checkers?.filter((it) => typeof it === "string").map(select) ?? [select()];
  const named = selections.map(({ checker }) => checker);
  const model = selections.find((it) => it.model !== undefined)?.model;
  const chosen = selections.find((it) => it.chosen !== null)?.chosen;
  const warnings = [...ignored, ...unusedOptions(named, given, model)];
  const create = (name: string) => findNamed("checker", name, named).create(choiceOf(given, model));
  const instances = (checkers ?? named.map(({ name }) => name)).map((it) =>
    typeof it === "string" ? create(it) : it,
  );
  const budget = { timeoutMs: TIMEOUT_MS, memoryMb: CHECKER_MEMORY_MB };
  const found = Object.entries(await composeCheckers(instances, history, budget));
  const results = Object.fromEntries(
    found.map(([name, result]) => [name, withSkipped(result, history.facts.setAside)]),
  );
  const valid = overall(results);
  const summary = [
    `${recorded}: ${valid}`,
    ...Object.entries(results).flatMap(([name, { findings = [], reason = "holds" }]) => [
      `${name}: ${reason}`,
      ...findings.map(({ message }) => `  ${message}`),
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

function givenIn(options: OptionsWithNamedModel): GivenOptions {
  const { checkers, claims, consistencyModels, totalAmount } = options;
  if (checkers?.length === 0)
    throw new UsageError("checkers is empty, so nothing would be checked", {
      hint: "Name a checker, or remove the option to choose one from the data.",
    });
  return {
    model: modelNamed(options.model),
    initial: options.initial,
    claims: claims && parseClaims(claims.join(",")),
    consistencyModels: consistencyModels && transactionModelsNamed(consistencyModels.join(",")),
    allowNegativeBalances: options.allowNegativeBalances || undefined,
    totalAmount,
  };
}
