// The entry for looking up checkers and models, by name or by the options that a user gives.

import { assert } from "../core/assert.ts";
import { UsageError } from "../core/errors.ts";
import { findNamed } from "../core/find-named.ts";
import type { History } from "../core/history/history.ts";
import type { Json } from "../core/values/json.ts";
import type { Checker } from "../core/verdicts/checker.ts";
import { isAmbiguous } from "./consistency/register-history/register-history.ts";
import { registerHistoryOf } from "./consistency/register-history/register-history-of.ts";
import { stalenessOfReads } from "./consistency/staleness/staleness.ts";
import { choiceOf, modelNamed, unusedOptions } from "./file/given-options.ts";
import { type AnyModel, completeModel } from "./linearizability/custom-model.ts";
import { linearizable } from "./linearizability/linearizable.ts";
import type { LinearizableModelName } from "./linearizability/models.ts";
import { CHECKERS } from "./registry.ts";

export { MODELS } from "./linearizability/models.ts";
export {
  type LinearizableArguments,
  linearizabilityOf,
  type Recorded,
} from "./linearizability/recorded.ts";
export { impliedBy } from "./run/model-outcomes.ts";
export { claimedModelsNamed } from "./transactions/transaction-models.ts";
export { CHECKERS };

/** How a recorded history is checked. */
export interface CheckerOptions {
  /** Results of `defineChecker`, or names from `faultline list checkers`. Default: `linearizable`; `check` chooses from the data. */
  readonly checkers?: readonly (Checker | string)[];
  /** For `linearizable`: a name from `faultline list models`, or a `CustomModel`. Default: `cas-register`; `check` chooses from the data. */
  readonly model?: LinearizableModelName | AnyModel;
  /** The value before the first write, or the first balances for `bank`. Default: null. */
  readonly initial?: Json;
}

/** Replaces a custom model by a checker for it, so that only a model's name can remain. */
export function withNamedModel<Options extends CheckerOptions>(
  options: Options,
): Omit<Options, "model"> & { readonly model?: LinearizableModelName } {
  const { model, ...others } = options;
  if (model === undefined) return others;
  if (typeof model === "string") return { ...others, model };
  const { checkers = ["linearizable"], initial } = options;
  if (initial !== undefined || !checkers.includes("linearizable"))
    throw new UsageError(
      `A custom model cannot be used with ${initial === undefined ? "these checkers" : "initial"}`,
      { hint: "Only the linearizable checker uses a model, and it starts from the model's init." },
    );
  const checker = linearizable({ model: completeModel(model), initial: null });
  return { ...others, checkers: checkers.map((it) => (it === "linearizable" ? checker : it)) };
}

/** The checkers that the options select. Emits a warning for each option that none of them uses. */
export function checkersFor(options: CheckerOptions): readonly Checker[] {
  const { checkers = ["linearizable"], initial, model } = withNamedModel(options);
  const given = { model: modelNamed(model), initial };
  const find = (checker: string) => findNamed("checker", checker, CHECKERS);
  const named = checkers.filter((it) => typeof it === "string").map(find);
  for (const warning of unusedOptions(named, given)) process.emitWarning(warning);
  return checkers.map((it) => (typeof it === "string" ? find(it).create(choiceOf(given)) : it));
}

/** How stale each read was, in a history of registers whose written values are unique. */
export function stalenessIn(history: History): ReturnType<typeof stalenessOfReads> {
  const registers = registerHistoryOf(history, null);
  assert(!isAmbiguous(registers), () => "the written values are unique");
  return stalenessOfReads(registers);
}
