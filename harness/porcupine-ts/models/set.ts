import type { Model, Value } from "../model.ts";
import { type MembershipAction, membership } from "../sets/membership.ts";
import { asJson, type ValueOptions } from "./values.ts";

export type ElementInput =
  | { readonly f: "add"; readonly value: Value }
  | { readonly f: "remove"; readonly value: Value }
  | { readonly f: "contains"; readonly value: Value };

export type GrowInput = Exclude<SetInput, { readonly f: "remove" }>;

export type SetInput = ElementInput | { readonly f: "read" };

/**
 * A contains returns a boolean, and a read returns all elements in any order. An add returns whether the element was
 * new, and a remove whether it was present; both return null if the system does not report that.
 */
export type SetOutput = boolean | null | readonly Value[];

/** The elements as JSON, sorted. */
export type SetState = readonly string[];

export interface SetOptions extends ValueOptions {
  /** Default: empty. */
  readonly initial?: readonly Value[];
}

/**
 * A set of elements. An add or remove that never returned may or may not have taken effect.
 *
 * A read observes all elements at once, so the set is checked as one object. Checking is faster with {@link
 * setOfElements} if you have no reads, or with {@link growOnlySet} if you have no removes.
 */
export function set(options: SetOptions = {}): Model<SetState, SetInput, SetOutput> {
  const { initial = [], describeValue = asJson } = options;
  return {
    name: "set",
    init: [...new Set(initial.map((element) => JSON.stringify(element)))].sort(),
    step,
    stateKey: (state) => state.join(),
    readOnly: (input, output) => output === false || input.f === "contains" || input.f === "read",
    inputKey: (input) => JSON.stringify(input),
    describeOperation: (input, output) => describe(input, output, describeValue),
    describeState: (state) =>
      `{${state.map((text) => describeValue(JSON.parse(text) as Value)).join(", ")}}`,
  };
}

/** A set without removes. The search can discard a state early if it has an element that a later read lacks. */
export function growOnlySet(options: SetOptions = {}): Model<SetState, GrowInput, SetOutput> {
  return { ...set(options), name: "grow-only set", overwrites: () => false, canLeadTo };
}

/** A set without reads of all elements. Each element is checked as a separate object. */
export function setOfElements(options: SetOptions = {}): Model<SetState, ElementInput, SetOutput> {
  const isEmptyAtFirst = (options.initial ?? []).length === 0;
  return {
    ...set(options),
    partition: (input: ElementInput) => JSON.stringify(input.value),
    ...(isEmptyAtFirst && { register: membership(actionOf) }),
  };
}

/** An add returns whether the element was new, which is the opposite of `found`. */
function actionOf({ f }: ElementInput, output: SetOutput | undefined): MembershipAction {
  if (typeof output !== "boolean") return { kind: f, found: null };
  return { kind: f, found: f === "add" ? !output : output };
}

function step(state: SetState, input: SetInput, output: SetOutput | undefined): SetState | null {
  if (input.f === "read") return output === undefined || matchesState(state, output) ? state : null;
  const text = JSON.stringify(input.value);
  const isPresent = state.includes(text);
  switch (input.f) {
    case "contains":
      return output === undefined || output === isPresent ? state : null;
    case "add":
      if (typeof output === "boolean" && output === isPresent) return null;
      return isPresent ? state : [...state, text].sort();
    case "remove":
      if (typeof output === "boolean" && output !== isPresent) return null;
      return isPresent ? state.filter((element) => element !== text) : state;
  }
}

/** Elements are never removed, so the read must include the existing ones. Missing ones may be added later. */
function canLeadTo(state: SetState, input: GrowInput, output: SetOutput | undefined): boolean {
  if (input.f === "contains" && output === false)
    return !state.includes(JSON.stringify(input.value));
  if (input.f !== "read" || !isList(output)) return true;
  const { elements } = readResultOf(output);
  return state.every((text) => elements.has(text));
}

function matchesState(state: SetState, output: SetOutput): boolean {
  if (!isList(output)) return false;
  const { length, elements } = readResultOf(output);
  return length === state.length && state.every((text) => elements.has(text));
}

function isList(output: SetOutput | undefined): output is readonly Value[] {
  return typeof output === "object" && output !== null;
}

/** The output of a read, cached because the search compares it with many states. */
interface ReadResult {
  /** Greater than `elements.size` if the read has duplicates, so that it matches no state. */
  readonly length: number;
  readonly elements: ReadonlySet<string>;
}

const readResults = new WeakMap<readonly Value[], ReadResult>();

function readResultOf(output: readonly Value[]): ReadResult {
  const known = readResults.get(output);
  if (known) return known;
  const elements = new Set(output.map((element) => JSON.stringify(element)));
  const result = { length: output.length, elements };
  readResults.set(output, result);
  return result;
}

function describe(
  input: SetInput,
  output: SetOutput | undefined,
  format: (value: Value) => string,
): string {
  const call = input.f === "read" ? "read" : `${input.f} ${format(input.value)}`;
  if (output === undefined || output === null) return call;
  if (typeof output === "boolean") return `${call} -> ${output}`;
  return `${call} -> {${output.map(format).join(", ")}}`;
}
