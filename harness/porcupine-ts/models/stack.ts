import type { Model } from "../model.ts";
import type { Element } from "./fifo-queue.ts";
import { asJson, type ValueOptions } from "./values.ts";

export type StackInput = { readonly f: "push"; readonly value: Element } | { readonly f: "pop" };

/** A pop returns an element, or null if the stack was empty. The output of a push is ignored. */
export type StackOutput = Element | null;

export interface StackOptions extends ValueOptions {
  /** The initial elements, top last. Default: empty. */
  readonly initial?: readonly Element[];
}

/** A last-in, first-out stack. A pop that never returned may have removed the top element, which is then lost. */
export function stack({
  initial = [],
  describeValue = asJson,
}: StackOptions = {}): Model<readonly Element[], StackInput, StackOutput> {
  return {
    name: "stack",
    init: initial,
    step(state, input, output) {
      if (input.f === "push") return [...state, input.value];
      const top = state.at(-1) ?? null;
      if (output !== undefined && output !== top) return null;
      return top === null ? state : state.slice(0, -1);
    },
    stateKey: (state) => JSON.stringify(state),
    readOnly: (input, output) => input.f === "pop" && output === null,
    inputKey: (input) => JSON.stringify(input),
    describeOperation(input, output) {
      if (input.f === "push") return `push ${describeValue(input.value)}`;
      if (output === undefined) return "pop";
      return `pop -> ${output === null ? "empty" : describeValue(output)}`;
    },
    describeState: (state) => `[${state.map(describeValue).join(", ")}]`,
  };
}
