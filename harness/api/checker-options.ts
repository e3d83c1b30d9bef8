import { defineWorkload } from "../../workloads/define-workload.ts";
import type { Workload } from "../../workloads/workload.ts";
import { choiceOf, modelNamed, unusedOptions } from "../checkers/file/given-options.ts";
import { type AnyModel, completeModel } from "../checkers/linearizability/custom-model.ts";
import { linearizable } from "../checkers/linearizability/linearizable.ts";
import type { LinearizableModelName } from "../checkers/linearizability/models.ts";
import { CHECKERS } from "../checkers/registry.ts";
import { UsageError } from "../core/errors.ts";
import { findNamed } from "../core/find-named.ts";
import type { Json } from "../core/values/json.ts";
import type { Checker } from "../core/verdicts/checker.ts";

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

/** A workload that generates no operations and only checks them. */
export function checkOnlyWorkload(name: string, options: CheckerOptions): Workload {
  const { checkers = ["linearizable"], initial, model } = withNamedModel(options);
  const given = { model: modelNamed(model), initial };
  const find = (checker: string) => findNamed("checker", checker, CHECKERS);
  const named = checkers.filter((it) => typeof it === "string").map(find);
  for (const warning of unusedOptions(named, given)) process.emitWarning(warning);
  return defineWorkload({
    name,
    requests: {},
    checkers: checkers.map((it) =>
      typeof it === "string" ? find(it).create(choiceOf(given)) : it,
    ),
  });
}
