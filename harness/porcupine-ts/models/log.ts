import type { Model } from "../model.ts";
import type { Element } from "./fifo-queue.ts";
import { asJson, type ValueOptions } from "./values.ts";

export type LogInput =
  | { readonly f: "append"; readonly value: Element }
  /** Reads the entry at a zero-based offset. */
  | { readonly f: "read"; readonly offset: number }
  /** Reads the entries from an offset onward, up to `limit` if given. */
  | { readonly f: "poll"; readonly from: number; readonly limit?: number };

/**
 * An append returns its offset, or null if unreported. A read returns the entry, or null beyond the end of the log. A
 * poll returns a list, which must reach the end of the log unless it has `limit` entries.
 */
export type LogOutput = number | Element | null | readonly Element[];

/**
 * An append-only log. Offsets start at 0 and have no gaps.
 *
 * An append that never returned may have added its entry at an unknown offset.
 */
export function log({
  describeValue = asJson,
}: ValueOptions = {}): Model<readonly Element[], LogInput, LogOutput> {
  return {
    name: "log",
    init: [],
    step(state, input, output) {
      if (input.f !== "append") {
        return output === undefined || isFound(state, input, output) ? state : null;
      }
      const offset = output ?? state.length;
      return offset === state.length ? [...state, input.value] : null;
    },
    stateKey: (state) => JSON.stringify(state),
    readOnly: (input) => input.f !== "append",
    inputKey: (input) => JSON.stringify(input),
    overwrites: () => false,
    canLeadTo: (state, input, output) =>
      input.f === "append" || output === undefined || mayBeFound(state, input, output),
    describeOperation: (input, output) => describe(input, output, describeValue),
    describeState: (state) => `[${state.map(describeValue).join(", ")}]`,
  };
}

type ReadOrPoll = Exclude<LogInput, { f: "append" }>;

function isFound(state: readonly Element[], input: ReadOrPoll, output: LogOutput): boolean {
  if (input.f === "read") return (state[input.offset] ?? null) === output;
  const end = input.from + (input.limit ?? Number.POSITIVE_INFINITY);
  return isList(output) && sameEntries(state.slice(input.from, end), output);
}

/** Entries are never removed, so the existing ones must match the output. Missing ones may be appended later. */
function mayBeFound(state: readonly Element[], input: ReadOrPoll, output: LogOutput): boolean {
  if (input.f === "read") return state.length <= input.offset || state[input.offset] === output;
  if (!isList(output)) return false;
  const { from, limit = Number.POSITIVE_INFINITY } = input;
  const known = state.slice(from, from + limit);
  return sameEntries(known, output.slice(0, known.length));
}

function isList(output: LogOutput): output is readonly Element[] {
  return typeof output === "object" && output !== null;
}

function sameEntries(left: readonly Element[], right: readonly Element[]): boolean {
  return left.length === right.length && left.every((entry, i) => entry === right[i]);
}

function describe(
  input: LogInput,
  output: LogOutput | undefined,
  format: (value: Element) => string,
): string {
  switch (input.f) {
    case "append":
      return `append ${format(input.value)}${typeof output === "number" ? ` -> offset ${output}` : ""}`;
    case "read":
      return `read ${input.offset}${output === undefined ? "" : ` -> ${describeFound(output, format)}`}`;
    case "poll":
      return `poll from ${input.from}${output === undefined ? "" : ` -> ${describeFound(output, format)}`}`;
  }
}

function describeFound(output: LogOutput, format: (value: Element) => string): string {
  if (output === null) return "nothing";
  return isList(output) ? `[${output.map(format).join(", ")}]` : format(output);
}
