import type { Model } from "../model.ts";

export type StringKvInput =
  | { readonly f: "get"; readonly key: string }
  | { readonly f: "delete"; readonly key: string }
  | { readonly f: "put"; readonly key: string; readonly value: string }
  | { readonly f: "append"; readonly key: string; readonly value: string };

/** A get returns the whole value. The output of a put, append or delete is ignored. */
export type StringKvOutput = string | null;

/**
 * A map from keys to strings that start as "". `put` replaces the string, `append` extends it, and `delete` resets it
 * to "". Keys are checked separately, so the state is the string of one key.
 */
export const stringKv: Model<string, StringKvInput, StringKvOutput> = {
  name: "kv",
  init: "",
  step(state, input, output) {
    switch (input.f) {
      case "get":
        return output === undefined || output === state ? state : null;
      case "put":
        return input.value;
      case "delete":
        return "";
      case "append":
        return state + input.value;
    }
  },
  stateKey: (state) => state,
  partition: (input) => input.key,
  readOnly: (input) => input.f === "get",
  inputKey: (input) => JSON.stringify(input),
  overwrites: (input) => input.f === "put" || input.f === "delete",
  canLeadTo: (state, _, output) =>
    output === undefined || output === null || output.startsWith(state),
  describeOperation(input, output) {
    if (input.f === "delete") return `delete ${input.key}`;
    if (input.f !== "get") return `${input.f} ${input.key} ${JSON.stringify(input.value)}`;
    return output === undefined
      ? `get ${input.key}`
      : `get ${input.key} -> ${JSON.stringify(output)}`;
  },
  describeState: (state) => JSON.stringify(state),
};
