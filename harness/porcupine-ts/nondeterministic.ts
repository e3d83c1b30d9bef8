import type { Model } from "./model.ts";

/**
 * A model in which an operation can have several outcomes. For example, a write that reported an error may or may not
 * have taken effect.
 *
 * It has no `readOnly`, because the search applies read-only operations as soon as they are legal. Here a read narrows
 * the set of possible states: if a register holds 0 or 1, a read of 0 leaves only 0. Applying that read early would
 * rule out a read of 1 that came before it.
 */
export interface NondeterministicModel<State, Input, Output>
  extends Pick<
    Model<State, Input, Output>,
    "name" | "init" | "partition" | "inputKey" | "describeOperation" | "describeState"
  > {
  /** Returns all possible next states, or none if the operation cannot have this output in `state`. */
  step(state: State, input: Input, output: Output | undefined): readonly State[];
  /** Two states must have the same key exactly when they are equal. */
  stateKey(state: State): string | number;
}

/** The states that the object may be in, without duplicates and sorted by key. */
export interface PossibleStates<State> {
  readonly key: string;
  readonly states: readonly State[];
}

/**
 * Converts a nondeterministic model into a model for {@link check} whose states are sets of possible states (the power
 * set construction of Rabin and Scott, "Finite automata and their decision problems", 1959). The sets can grow with
 * every ambiguous operation, so a model that defers the choice, like `unorderedQueue`, can be cheaper.
 */
export function nondeterministic<State, Input, Output>(
  model: NondeterministicModel<State, Input, Output>,
): Model<PossibleStates<State>, Input, Output> {
  const { name, init, partition, inputKey } = model;
  return {
    name,
    init: possible(model, [init]),
    step({ states }, input, output) {
      const next = states.flatMap((state) => model.step(state, input, output));
      return next.length === 0 ? null : possible(model, next);
    },
    stateKey: (state) => state.key,
    ...(partition && { partition }),
    ...(inputKey && { inputKey }),
    describeOperation: (input, output) => model.describeOperation(input, output),
    describeState: ({ states }) =>
      states.map((state) => model.describeState(state)).join(" or else "),
  };
}

function possible<State, Input, Output>(
  model: NondeterministicModel<State, Input, Output>,
  states: readonly State[],
): PossibleStates<State> {
  const byKey = new Map(states.map((state) => [JSON.stringify(model.stateKey(state)), state]));
  const keys = [...byKey.keys()].sort();
  return { key: keys.join(), states: keys.map((key) => byKey.get(key) as State) };
}
