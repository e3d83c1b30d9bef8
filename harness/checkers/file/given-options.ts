import { UsageError } from "../../core/errors.ts";
import { findNamed } from "../../core/find-named.ts";
import { canonicalJson, type Json, jsonEqual } from "../../core/values/json.ts";
import type { ConsistencyModel, TransactionModel } from "../../core/verdicts/consistency.ts";
import { type LinearizableModelName, MODELS } from "../linearizability/models.ts";
import type { CheckerChoice, CheckerOption, NamedChecker } from "../named-checker.ts";
import { CHECKERS, REGISTER_CHECKERS } from "../registry.ts";
import type { RegisterAssumptions } from "../transactions/versions/register-order.ts";

/** The checker options that the user gave, without defaults. */
export interface GivenOptions {
  readonly model?: LinearizableModelName | undefined;
  readonly initial?: Json | undefined;
  readonly claims?: readonly ConsistencyModel[] | undefined;
  readonly consistencyModels?: readonly TransactionModel[] | undefined;
  readonly assumptions?: RegisterAssumptions | undefined;
  readonly allowDuplicates?: true | undefined;
  readonly allowNegativeBalances?: true | undefined;
  readonly totalAmount?: number | undefined;
}

const NO_ASSUMPTIONS = { wfrKeys: false, sequentialKeys: false, linearizableKeys: false };

/** The options with their defaults, for `NamedChecker.create`. */
export function choiceOf(given: GivenOptions, model = given.model): CheckerChoice {
  return {
    model: model ?? "cas-register",
    initial: given.initial ?? null,
    claimed: given.claims ?? null,
    consistencyModels: given.consistencyModels ?? null,
    assumptions: given.assumptions ?? NO_ASSUMPTIONS,
    allowDuplicates: given.allowDuplicates,
    allowNegativeBalances: given.allowNegativeBalances,
    totalAmount: given.totalAmount,
  };
}

/** @throws UsageError for an unknown name. elle-cli calls checkers models, so the hint covers that mistake. */
export function modelNamed(name: string | undefined): LinearizableModelName | undefined {
  if (name === undefined) return undefined;
  const isIn = (all: readonly { readonly name: string }[]) => all.some((it) => it.name === name);
  if (isIn(MODELS) || !isIn(CHECKERS)) return findNamed("model", name, MODELS).name;
  throw new UsageError(`Unknown model '${name}'`, {
    hint: `${name} is a checker. Use --checker ${name}.`,
  });
}

const OPTIONS = [
  "model",
  "initial",
  "claims",
  "consistencyModels",
  "assumptions",
  "allowDuplicates",
  "allowNegativeBalances",
  "totalAmount",
] as const satisfies readonly CheckerOption[];

/** The names of the options that were given. */
export function namesOf(given: GivenOptions): readonly CheckerOption[] {
  return OPTIONS.filter((option) => given[option] !== undefined);
}

/**
 * Reports the options that none of the checkers uses.
 * @param model the model of `linearizable`, given or chosen.
 * @returns a warning for each such option that cannot change the verdict.
 * @throws UsageError for one that could.
 */
export function unusedOptions(
  checkers: readonly NamedChecker[],
  given: GivenOptions,
  model = given.model,
): readonly string[] {
  if (model === "kv" && (given.initial ?? "") !== "" && checkers.some(using("model")))
    throw new UsageError(`${flagText("initial", given)}: the model kv always starts with ""`, {
      hint: "Remove --initial. Without appends, you can use --op get=read --op put=write to check registers instead.",
    });
  const unused = namesOf(given).filter((option) => !checkers.some(using(option)));
  return unused.map((option) => {
    const affected = checkers.find((checker) => !isHarmless(option, given, checker));
    const flag = flagText(option, given);
    const users = CHECKERS.filter(using(option)).map(({ name }) => name);
    if (affected === undefined)
      return `${flag} is ignored: it applies only to ${users.join(", ")}.`;
    throw new UsageError(`${flag}: the checker ${affected.name} cannot use this option`, {
      hint: `Remove the option, or use one of these checkers: ${users.join(", ")}.`,
    });
  });
}

function using(option: CheckerOption): (checker: NamedChecker) => boolean {
  return ({ uses = [] }) => uses.includes(option);
}

/** These checkers look at the outcomes of operations, never at their values. */
const OF_OUTCOMES: readonly string[] = ["stats", "availability", "exceptions"];

/** The model and the initial value that a checker has built in. Repeating them changes nothing. */
const BUILT_IN: Readonly<Record<string, Pick<GivenOptions, "model" | "initial">>> = {
  "set-full": { model: "set", initial: [] },
  counter: { model: "counter", initial: 0 },
  queue: { initial: [] },
  lock: { model: "mutex" },
  "list-append": { initial: [] },
  "rw-register": { model: "multi-register" },
  isolation: { model: "multi-register" },
};

function isHarmless(option: CheckerOption, given: GivenOptions, checker: NamedChecker): boolean {
  const { initial = null, model } = given;
  const builtIn = BUILT_IN[checker.name];
  if (option === "allowNegativeBalances") return true;
  if (option !== "model" && option !== "initial") return false;
  if (OF_OUTCOMES.includes(checker.name)) return true;
  if (option === "initial") return initial === null || jsonEqual(initial, builtIn?.initial ?? null);
  if (REGISTER_CHECKERS.includes(checker)) return model === "register" || model === "cas-register";
  return model === builtIn?.model;
}

/** An option as it is typed on the command line. */
function flagText(option: CheckerOption, given: GivenOptions): string {
  const flag = (name: string) => `--${name.replace(/[A-Z]/g, (it) => `-${it.toLowerCase()}`)}`;
  if (option === "initial") return `--initial ${canonicalJson(given.initial ?? null)}`;
  if (given[option] === true) return flag(option);
  if (option !== "assumptions") return `${flag(option)} ${given[option]}`;
  const assumed = Object.entries(given.assumptions ?? {}).filter(([, isAssumed]) => isAssumed);
  return assumed.map(([name]) => flag(name)).join(" ");
}
