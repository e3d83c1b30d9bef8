import type { Model, Value } from "../model.ts";
import { connectedKeys } from "./connected-keys.ts";
import { asJson, type ValueOptions } from "./values.ts";

export type Key = string | number;

/** `["r", key, value]` or `["w", key, value]`. In an input, the value of a read is ignored. */
export type MicroOperation = readonly [kind: "r" | "w", key: Key, value: Value];

/** Micro-operations that execute atomically, in order. */
export type MultiRegisterInput = readonly MicroOperation[];

/** The same micro-operations, with the value that each read returned. */
export type MultiRegisterOutput = readonly MicroOperation[];

/** The keys whose value differs from the initial value. */
export type MultiRegisterState = ReadonlyMap<Key, Value>;

export interface MultiRegisterOptions extends ValueOptions {
  /** All inputs of the history. If given, groups of keys that share no operation are checked separately. */
  readonly inputs?: readonly MultiRegisterInput[];
}

/**
 * A map of registers that start at `initial`. One operation atomically reads and writes several of them. A history that
 * is linearizable under this model is strictly serializable.
 *
 * An operation that never returned applied either all of its writes or none.
 */
export function multiRegister(
  initial: Value = null,
  { describeValue = asJson, inputs }: MultiRegisterOptions = {},
): Model<MultiRegisterState, MultiRegisterInput, MultiRegisterOutput> {
  return {
    name: "multi-register",
    init: new Map(),
    step: (state, input, output) => step(state, input, output, initial),
    stateKey: (state) => canonical(state),
    ...(inputs && { partition: connectedKeys(inputs.map((input) => input.map(([, key]) => key))) }),
    readOnly: (input) => input.every(([kind]) => kind === "r"),
    inputKey: (input) => JSON.stringify(input.filter(([kind]) => kind === "w")),
    describeOperation: (input, output) =>
      `txn ${(output ?? input).map((micro) => describe(micro, output !== undefined, describeValue)).join(", ")}`,
    describeState: (state) =>
      state.size === 0
        ? `${describeValue(initial)} in all keys`
        : [...state].map(([key, value]) => `${key}=${describeValue(value)}`).join(" "),
  };
}

function step(
  state: MultiRegisterState,
  input: MultiRegisterInput,
  output: MultiRegisterOutput | undefined,
  initial: Value,
): MultiRegisterState | null {
  let registers = state;
  for (const [i, [kind, key, value]] of input.entries()) {
    if (kind === "w") {
      const changed = new Map(registers);
      if (value === initial) changed.delete(key);
      else changed.set(key, value);
      registers = changed;
    } else if (output !== undefined) {
      const found = registers.has(key) ? registers.get(key) : initial;
      if (output[i]?.[2] !== found) return null;
    }
  }
  return registers;
}

function canonical(state: MultiRegisterState): string {
  return [...state]
    .map((entry) => JSON.stringify(entry))
    .sort()
    .join();
}

function describe(
  [kind, key, value]: MicroOperation,
  hasOutput: boolean,
  format: (value: Value) => string,
): string {
  if (kind === "w") return `${key}:=${format(value)}`;
  return hasOutput ? `${key} -> ${format(value)}` : `${key}?`;
}
