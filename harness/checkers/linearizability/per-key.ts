import type { Model, Operation } from "porcupine-ts";
import { UsageError } from "../../core/errors.ts";
import type { History, Operation as HistoryOperation } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { elementsOf } from "../../core/values/exact.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { type Subject, translateAll } from "./subject.ts";
import { keyText, span } from "./translate.ts";

export type Keyed<Input> = Input & { readonly key: string | undefined };

/** An operation's input and, if it completed, its output. */
export interface Exchange<Input, Output> {
  readonly input: Input;
  readonly output?: Output;
}

/** Models one object per key. `translate` returns null for operations that put no constraint on the history. */
export function perKey<State, Input extends object, Output>(
  history: History,
  model: Model<State, Input, Output>,
  translate: (operation: HistoryOperation) => Exchange<Input, Output> | null,
): Subject<State, Keyed<Input>, Output> {
  return {
    model: { ...model, partition: ({ key }: Keyed<Input>) => key },
    operations: translateAll(history, (operation): Operation<Keyed<Input>, Output> | null => {
      const exchange = translate(operation);
      if (!exchange) return null;
      const input = { ...exchange.input, key: keyText(operation.invoke) };
      return { ...span(operation), ...exchange, input };
    }),
    remarks: () => [],
  };
}

export function wrongValue(op: Op, value: Json, expected: string): UsageError {
  const what = `'${op.type}' of ${op.f} has the value ${canonicalJson(value)}`;
  return wrongLine(op, what, `It must be ${expected}.`);
}

/** @throws UsageError unless the operation's value is an integer. */
export function wholeNumber(op: Op, expected: string): number {
  const { value } = op;
  if (typeof value === "number" && Number.isSafeInteger(value)) return value;
  throw wrongValue(op, value, expected);
}

/** @throws UsageError unless the value of the line is a list or a set. */
export function list(op: Op, expected: string): readonly Json[] {
  const elements = elementsOf(op.value);
  if (elements !== null) return elements;
  throw wrongValue(op, op.value, expected);
}

/** The initial elements of a collection. @throws UsageError unless `initial` is a list or null (empty). */
export function initialElements(model: string, initial: Json): readonly Json[] {
  if (initial === null) return [];
  if (Array.isArray(initial)) return initial as readonly Json[];
  throw wrongInitial(model, initial, "a list of elements, or null");
}

export function wrongInitial(model: string, initial: Json, expected: string): UsageError {
  return new UsageError(`Model ${model} cannot start with ${canonicalJson(initial)}`, {
    hint: `Its initial value must be ${expected}.`,
  });
}
