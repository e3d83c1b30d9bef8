import { type Model, multiRegister, type Operation } from "porcupine-ts";
import { UsageError } from "../../core/errors.ts";
import {
  type History,
  type Operation as HistoryOperation,
  outcomeOf,
} from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { type Subject, translateAll } from "./subject.ts";
import { span } from "./translate.ts";

/** What a custom model receives for each recorded operation. If `value` is an object, its fields are included too. */
export interface RecordedInput {
  readonly f: string;
  readonly value: Json;
  readonly key?: Json;
}

/**
 * The sequential specification of your own object, as in Porcupine. `step` returns the next state, or null if the
 * operation cannot have this output. `output` is undefined if the operation's outcome is unknown. The other fields of
 * a `Model` from `faultline/porcupine` are optional. Unless you set `partition`, each key is a separate object.
 */
export type CustomModel<State = unknown, Input = RecordedInput, Output = Json> = Pick<
  Model<State, Input, Output>,
  "init" | "step"
> &
  Partial<Model<State, Input, Output>>;

// biome-ignore lint/suspicious/noExplicitAny: a model chooses its own types, and `unknown` would reject every one.
export type AnyModel = CustomModel<any, any, any>;

/** Translates a history for a user's model, or for a ready-made model of `faultline/porcupine`. */
export function customSubject(history: History, given: AnyModel): Subject<unknown, unknown, Json> {
  const model = completeModel(given);
  const isByKey =
    model.partition === undefined &&
    history.operations.every(({ invoke }) => invoke.key !== undefined);
  const takesTransactions = model.name === multiRegister().name;
  const translate = (operation: HistoryOperation): Operation<unknown, Json> | null => {
    const { completion, invoke } = operation;
    if (outcomeOf(operation) === "fail") return null;
    const input = takesTransactions ? invoke.value : inputOf(invoke);
    // A cas that did not apply is recorded as failed, and one that did may only repeat its argument.
    return { ...span(operation), input, output: invoke.f === "cas" || (completion?.value ?? null) };
  };
  const partition = (input: unknown) => canonicalJson((input as RecordedInput).key ?? null);
  return {
    model: isByKey ? { ...model, partition } : model,
    operations: translateAll(history, translate),
    remarks: () => [],
  };
}

/** Adds the argument under the names that the ready-made models expect. */
function inputOf({ f, key, value }: Op): RecordedInput {
  const fields = typeof value === "object" && !Array.isArray(value) ? value : null;
  return {
    ...(f === "cas" && Array.isArray(value) && { from: value[0], to: value[1] }),
    ...(f.startsWith("add") && { delta: value }),
    ...fields,
    f,
    value,
    ...(key !== undefined && { key }),
  };
}

/** @throws UsageError if `init` or `step` is missing. */
export function completeModel(model: AnyModel): Model<unknown, unknown, Json> {
  if (typeof model?.step !== "function" || (model.init ?? null) === null)
    throw new UsageError("A model needs a step function, and an init state that is not null", {
      hint: 'For example: { init: 0, step: (count, { f }, output) => (f === "add" ? count + 1 : output === count ? count : null) }',
    });
  return {
    name: "custom",
    stateKey: stateText,
    describeState: stateText,
    describeOperation(input, output) {
      const { f, value } = input as RecordedInput;
      const call = f === undefined ? stateText(input) : `${f} ${stateText(value ?? null)}`;
      return output === undefined ? call : `${call} -> ${stateText(output)}`;
    },
    ...model,
    step(state, input, output) {
      const next = model.step(state, input, output);
      if (next !== undefined) return next;
      throw new UsageError(`The model's step returned undefined for ${stateText(input)}`, {
        hint: "Return the next state, or null if the operation cannot have this output.",
      });
    },
  };
}

/** JSON alone would print every Map and Set as `{}`, and the search would then treat different states as equal. */
function stateText(state: unknown): string {
  return JSON.stringify(state, (_, value: unknown) => {
    if (value instanceof Map || value instanceof Set) return [...value];
    return typeof value === "bigint" ? `${value}n` : value;
  });
}
