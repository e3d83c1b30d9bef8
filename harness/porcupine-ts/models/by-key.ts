import type { Model } from "../model.ts";

export interface Keyed {
  readonly key: string | number;
}

/** Turns a model of one object into a map of independent objects. Each input has the `key` of its object. */
export function byKey<State, Input extends object, Output>(
  model: Model<State, Input, Output>,
): Model<State, Input & Keyed, Output> {
  const { partition: part } = model;
  return {
    ...model,
    partition: (input) => (part ? JSON.stringify([input.key, String(part(input))]) : input.key),
  };
}
