import type { Model } from "../model.ts";

export type CounterInput =
  | { readonly f: "add"; readonly delta: number }
  | { readonly f: "add-and-get"; readonly delta: number }
  | { readonly f: "read" };

/** A read returns the value, and an add-and-get returns the new value. The output of an add is ignored. */
export type CounterOutput = number | null;

/**
 * A counter with positive or negative integer increments. The model need not declare that additions commute: `inputKey`
 * makes adds with the same delta interchangeable if they never returned.
 */
export function counter(initial = 0): Model<number, CounterInput, CounterOutput> {
  return {
    name: "counter",
    init: initial,
    step(state, input, output) {
      if (input.f === "read") return output === undefined || output === state ? state : null;
      const after = state + input.delta;
      if (input.f === "add") return after;
      return output === undefined || output === after ? after : null;
    },
    stateKey: (state) => state,
    readOnly: (input) => input.f === "read" || input.delta === 0,
    inputKey: (input) => (input.f === "read" ? "read" : input.delta),
    describeOperation(input, output) {
      const call = input.f === "read" ? "read" : `${input.f} ${input.delta}`;
      return input.f === "add" || output === undefined ? call : `${call} -> ${output}`;
    },
    describeState: String,
  };
}
