import { type CounterInput, type CounterOutput, counter, type Model } from "porcupine-ts";
import {
  type History,
  type Operation as HistoryOperation,
  outcomeOf,
} from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { longDigitsOf, wholeNumberOf } from "../../core/values/exact.ts";
import type { Json } from "../../core/values/json.ts";
import { type Exchange, type Keyed, perKey, wholeNumber, wrongInitial } from "./per-key.ts";
import type { Subject } from "./subject.ts";
import { unknownOperation } from "./translate.ts";

/** The value, or `nil` while no add has taken effect. */
type CounterState = number | "nil";

/**
 * One number for each key: add and add-and-get carry what they add, read and add-and-get complete with the value.
 * A counter that starts at 0 may also read as nil until its first add takes effect.
 */
export function counterSubject(
  history: History,
  initial: Json,
): Subject<CounterState, Keyed<CounterInput>, CounterOutput> {
  const start = initial ?? 0;
  if (typeof start !== "number" || !Number.isSafeInteger(start))
    throw wrongInitial("counter", initial, "an integer");
  refuseLongSums(history, start);
  const model = start === 0 && history.ops.some(isNilRead) ? counterFromNil() : counter(start);
  return perKey<CounterState, CounterInput, CounterOutput>(
    history,
    model as CounterModel,
    translate,
  );
}

type CounterModel = Model<CounterState, CounterInput, CounterOutput>;

function isNilRead({ f, type, value }: Op): boolean {
  return type === "ok" && f === "read" && value === null;
}

/** A counter that does not exist before its first add, and reads as nil or as 0 until then. Even an add of 0 creates it. */
function counterFromNil(): CounterModel {
  const numeric = counter(0);
  return {
    name: numeric.name,
    init: "nil",
    step(state, input, output) {
      if (state !== "nil") return numeric.step(state, input, output);
      if (input.f !== "read") return numeric.step(0, input, output);
      return (output ?? 0) === 0 ? state : null;
    },
    stateKey: (state) => state,
    readOnly: ({ f }) => f === "read",
    inputKey: (input) => (input.f === "read" ? "read" : input.delta),
    describeOperation: numeric.describeOperation,
    describeState: String,
  };
}

/** @throws UsageError if the counter could exceed the range of exact integers. */
function refuseLongSums({ operations }: History, start: number): void {
  let most = Math.abs(start);
  for (const { invoke, completion } of operations) {
    most += Math.abs(Number(wholeNumberOf(invoke.value) ?? 0));
    const long = [invoke, completion].find((op) => op && longDigitsOf(op.value) !== null);
    if (most <= Number.MAX_SAFE_INTEGER && !long) continue;
    throw wrongLine(
      long ?? invoke,
      "model counter only supports values up to 2^53, and this operation can exceed that",
      "Use `--checker counter --claims linearizable`, which checks bounds on numbers of any size.",
    );
  }
}

function translate(operation: HistoryOperation): Exchange<CounterInput, CounterOutput> | null {
  const { invoke, completion } = operation;
  const { f } = invoke;
  const outcome = outcomeOf(operation);
  if (f !== "add" && f !== "add-and-get" && f !== "read")
    throw unknownOperation(invoke, "counter", ["add", "add-and-get", "read"]);
  if (outcome === "fail") return null;
  const input: CounterInput =
    f === "read" ? { f } : { f, delta: wholeNumber(invoke, "an integer to add") };
  if (outcome !== "ok" || completion === null) return f === "read" ? null : { input };
  return {
    input,
    output:
      f === "add" || isNilRead(completion)
        ? null
        : wholeNumber(completion, "the value of the counter, an integer"),
  };
}
