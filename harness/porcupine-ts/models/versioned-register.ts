import type { Model, Value } from "../model.ts";
import { asJson, type ValueOptions } from "./values.ts";

export type VersionedRegisterInput =
  | { readonly f: "read" }
  | { readonly f: "write"; readonly value: Value }
  /** Writes `to` if the value is `from`. */
  | { readonly f: "cas"; readonly from: Value; readonly to: Value }
  /** Writes `to` if the version is `version`. */
  | { readonly f: "cas-version"; readonly version: number; readonly to: Value };

/** An observed `[version, value]`. The version is null if the system did not report it. */
export type Versioned = readonly [version: number | null, value: Value];

/**
 * A read returns what it observed. A write or successful compare-and-set returns the new version, or null if
 * unreported. A failed compare-and-set returns what it observed, or false if unreported.
 */
export type VersionedRegisterOutput = Versioned | number | null | false;

export interface VersionedRegisterState {
  readonly version: number;
  readonly value: Value;
}

/**
 * A register with a version, like a key in etcd. The version starts at 0 and increases by 1 with each write and each
 * successful compare-and-set, even if the value stays the same.
 *
 * A write or compare-and-set that never returned changed both the value and the version, or neither.
 */
export function versionedRegister(
  initial: Value = null,
  { describeValue = asJson }: ValueOptions = {},
): Model<VersionedRegisterState, VersionedRegisterInput, VersionedRegisterOutput> {
  return {
    name: "versioned-register",
    init: { version: 0, value: initial },
    step,
    stateKey: ({ version, value }) => `${version} ${JSON.stringify(value)}`,
    readOnly: (input, output) => input.f === "read" || output === false || isVersioned(output),
    inputKey: (input) => JSON.stringify(input),
    overwrites: () => false,
    canLeadTo: ({ version }, _, output) =>
      !isVersioned(output) || output[0] === null || version <= output[0],
    describeOperation: (input, output) =>
      `${describeInput(input, describeValue)}${describeOutput(output, describeValue)}`,
    describeState: ({ version, value }) => `${describeValue(value)} in version ${version}`,
  };
}

function step(
  state: VersionedRegisterState,
  input: VersionedRegisterInput,
  output: VersionedRegisterOutput | undefined,
): VersionedRegisterState | null {
  if (input.f === "read") return output === undefined || isFound(state, output) ? state : null;
  const swaps = matches(state, input);
  if (output === false) return swaps ? null : state;
  if (isVersioned(output)) return !swaps && isFound(state, output) ? state : null;
  const version = state.version + 1;
  const reported = output ?? version;
  if (!swaps || reported !== version) return null;
  return { version, value: input.f === "write" ? input.value : input.to };
}

function matches(
  { version, value }: VersionedRegisterState,
  input: Exclude<VersionedRegisterInput, { f: "read" }>,
): boolean {
  switch (input.f) {
    case "write":
      return true;
    case "cas":
      return input.from === value;
    case "cas-version":
      return input.version === version;
  }
}

function isVersioned(output: VersionedRegisterOutput | undefined): output is Versioned {
  return typeof output === "object" && output !== null;
}

function isFound(state: VersionedRegisterState, output: VersionedRegisterOutput): boolean {
  if (!isVersioned(output)) return false;
  const [version, value] = output;
  return value === state.value && (version === null || version === state.version);
}

function describeInput(input: VersionedRegisterInput, format: (value: Value) => string): string {
  switch (input.f) {
    case "read":
      return "read";
    case "write":
      return `write ${format(input.value)}`;
    case "cas":
      return `cas ${format(input.from)} to ${format(input.to)}`;
    case "cas-version":
      return `cas version ${input.version} to ${format(input.to)}`;
  }
}

function describeOutput(
  output: VersionedRegisterOutput | undefined,
  format: (value: Value) => string,
): string {
  if (output === undefined || output === null) return "";
  if (output === false) return " (failed)";
  if (typeof output === "number") return ` -> version ${output}`;
  const [version, value] = output;
  return ` -> ${format(value)}${version === null ? "" : ` in version ${version}`}`;
}
