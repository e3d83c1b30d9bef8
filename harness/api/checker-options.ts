import { defineWorkload } from "../../workloads/define-workload.ts";
import type { Workload } from "../../workloads/workload.ts";
import type { Checker } from "../checkers/checker.ts";
import type { LinearizableModelName } from "../checkers/linearizability/models.ts";
import { CHECKERS } from "../checkers/registry.ts";
import { findNamed } from "../core/find-named.ts";
import type { Json } from "../core/json.ts";
import { choiceOf, modelNamed, unusedOptions } from "../run/check/given-options.ts";

/** How a recorded history is checked. */
export interface CheckerOptions {
  /** Results of `defineChecker`, or names from `faultline list checkers`. Default: `linearizable`; `check` chooses from the data. */
  readonly checkers?: readonly (Checker | string)[];
  /** For `linearizable`: a name from `faultline list models`. Default: `cas-register`; `check` chooses from the data. */
  readonly model?: LinearizableModelName;
  /** The value before the first write, or the first balances for `bank`. Default: null. */
  readonly initial?: Json;
}

/** A workload that generates no operations and only checks them. */
export function checkOnlyWorkload(
  name: string,
  { checkers = ["linearizable"], initial, model }: CheckerOptions,
): Workload {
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
