import { History } from "../../../core/history/history.ts";
import type { Op } from "../../../core/history/op.ts";
import type { Json } from "../../../core/values/json.ts";
import type { CheckerResult } from "../../../core/verdicts/verdict.ts";
import { linearizable } from "../linearizable.ts";
import type { LinearizableModelName } from "../models.ts";

type Ending = Pick<Op, "type"> & Partial<Op>;

/** An operation's name, its invoked value and its completion. */
export type Step = readonly [f: string, value: Json, ending: Ending];

/** A test case: its description, whether the history is valid, and its steps. */
export type Case = readonly [about: string, valid: boolean, steps: readonly Step[]];

export const ok = (value: Json): Ending => ({ type: "ok", value });
export const fail = (error: Json, more: Partial<Op> = {}): Ending => {
  return { type: "fail", error, ...more };
};
export const info: Ending = { type: "info", error: "timeout" };

/** Checks operations that ran one after another, each in its own process. */
export function checkSteps(
  model: LinearizableModelName,
  steps: readonly Step[],
  initial: Json = null,
): Promise<CheckerResult> {
  const lines = steps.flatMap(([f, value, ending], process) => [
    { process, f, value, type: "invoke" as const },
    { process, f, value, ...ending },
  ]);
  const history = new History(lines.map((line, index) => ({ index, time: index, ...line })));
  return linearizable({ model, initial }).check(history, { timeoutMs: 10_000, memoryMb: 64 });
}
