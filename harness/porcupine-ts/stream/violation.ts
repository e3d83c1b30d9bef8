import type { Model, RegisterView, Value } from "../model.ts";
import type { Operation } from "../operation.ts";
import { joinSteps, type Step, step, stepText } from "../step.ts";
import { type Cluster, firstReturn } from "./chains.ts";

/** Explains why a stream is not linearizable. */
export interface StreamViolation {
  /** One step of the argument per line. */
  readonly explanation: readonly string[];
  /** The same steps with operation ids separate from the text. */
  readonly steps: readonly Step[];
  /** The operations involved, in call order. */
  readonly ids: readonly number[];
}

type Described<Input, Output> = Pick<
  Model<unknown, Input, Output>,
  "describeId" | "describeOperation"
>;

/** `operation` observed a value that was never written, or was overwritten before the operation was called. */
export function valueViolation<I, O>(
  model: Described<I, O>,
  view: RegisterView<I, O>,
  operation: Operation<I, O>,
  value: Value,
  wasWritten: boolean,
): StreamViolation {
  const text = view.describeValue(value);
  const why = wasWritten
    ? `${text} was written only once, and was overwritten before this operation was invoked`
    : `no operation had written ${text} by the time it completed`;
  const line = step`${name(model, operation)} cannot be linearized: ${why}`;
  return violation(model, [line], [operation]);
}

/** `operation` contradicts itself. */
export function impossibleViolation<I, O>(
  model: Described<I, O>,
  operation: Operation<I, O>,
  why: string,
): StreamViolation {
  return violation(model, [step`operation ${[{ id: operation.id }]}: ${why}`], [operation]);
}

/** Two compare-and-sets replaced the same value. */
export function doubleCasViolation<I, O>(
  model: Described<I, O>,
  view: RegisterView<I, O>,
  before: Cluster<I, O>,
  second: Cluster<I, O>,
): StreamViolation {
  const operations = operationsOf([before.next?.producer, second.producer]);
  const value = view.describeValue(before.value);
  const names = joinSteps(
    operations.map((operation) => name(model, operation)),
    " and ",
  );
  return violation(
    model,
    [step`${names} both replaced ${value}, which was written only once`],
    operations,
  );
}

/** A cycle of compare-and-sets, each of which expects the value written by another. */
export function cycleViolation<I, O>(
  model: Described<I, O>,
  view: RegisterView<I, O>,
  cycle: readonly Cluster<I, O>[],
): StreamViolation {
  const operations = operationsOf(cycle.map(({ producer }) => producer));
  const values = cycle.map(({ value }) => view.describeValue(value)).join(", ");
  const names = joinSteps(
    operations.map((operation) => name(model, operation)),
    ", ",
  );
  return violation(
    model,
    [step`${names} form a cycle: each of ${values} can only be written after another of them`],
    operations,
  );
}

/**
 * `left` must precede `right`, and `right` must precede `left`. For two chains, pass four clusters: the first to return
 * in one chain and the last called in the other, then the same with the chains swapped.
 */
export function orderViolation<I, O>(
  model: Described<I, O>,
  view: RegisterView<I, O>,
  ...[left, right, rightFirst = right, leftLast = left]: readonly Cluster<I, O>[]
): StreamViolation {
  const steps = [ordered(left, right), ordered(rightFirst, leftLast)];
  const operations = operationsOf([left?.first, right?.last, rightFirst?.first, leftLast?.last]);
  return violation(
    model,
    steps.filter((each) => each !== null),
    operations,
  );

  function ordered(before?: Cluster<I, O>, after?: Cluster<I, O>): Step | null {
    if (!before || !after?.last || firstReturn(before) >= after.last.call) return null;
    const was = view.describeValue(before.value);
    if (!before.first) return step`${was} was the initial value`;
    const end = `so ${was} must precede ${view.describeValue(after.value)}`;
    return step`${name(model, before.first)} completed before ${name(model, after.last)} was invoked, ${end}`;
  }
}

function name<I, O>(model: Described<I, O>, { id, input, output }: Operation<I, O>): Step {
  const description = model.describeOperation(input, output);
  return model.describeId
    ? [`${description} `, { id }]
    : ["operation ", { id }, ` (${description})`];
}

function operationsOf<I, O>(
  candidates: readonly (Operation<I, O> | null | undefined)[],
): readonly Operation<I, O>[] {
  const operations = new Set(candidates.flatMap((operation) => operation ?? []));
  return [...operations].sort((left, right) => left.call - right.call);
}

function violation<I, O>(
  model: Described<I, O>,
  steps: readonly Step[],
  operations: readonly Operation<I, O>[],
): StreamViolation {
  const explanation = steps.map((each) => stepText(each, model.describeId));
  return { explanation, steps, ids: operations.map(({ id }) => id) };
}
