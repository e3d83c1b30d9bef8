import type { Json, JsonObject } from "./json.ts";
import { type SetAside, setAsideText } from "./set-aside.ts";

/** `"unknown"`: the checker could not decide, or the run proves too little to be called valid. */
export type Validity = true | false | "unknown";

/** The worst of them: false over unknown over true. Of none: true. */
export function worst(validities: Iterable<Validity>): Validity {
  let result: Validity = true;
  for (const valid of validities) {
    if (valid === false) return false;
    if (valid === "unknown") result = "unknown";
  }
  return result;
}

/** One thing that a checker found, with the history lines that show it. */
export interface Finding {
  /** A name of the field: `nonlinearizable`, `stale-read`, `lost-write`, `G1c`, ... */
  readonly anomaly: string;
  /** What people call this one, where they have a closer name: `lost update` for a `G-single` of that kind. */
  readonly called?: string;
  /** What it is, in a sentence or two. Left out: its name is one that only its system knows. */
  readonly meaning?: string;
  /** Why it is wrong, in words, one step a line. */
  readonly message: string;
  /** `message` in pieces, so that a report can link the operations that it names. Absent for a message written as a plain string. */
  readonly messageParts?: readonly MessagePart[];
  /** Indexes of the history lines involved, ascending. */
  readonly ops: readonly number[];
  /** The same as lines of the file that was checked, from 1. */
  readonly lines?: readonly number[];
  readonly key?: Json;
  /** How far an order of these operations comes: what no order allows is shown best beside what one does. */
  readonly placement?: Placement;
}

/** Literal text, or the position of some operations (`line 7`) together with their `Op.index`. */
export type MessagePart = string | { readonly text: string; readonly ops: readonly number[] };

/** Invocation indexes of operations. */
export interface Placement {
  /** The others in an order that is allowed. */
  readonly order: readonly number[];
  /** The operation that fits nowhere into it. */
  readonly stuck: number;
}

/** What one checker says about one history. */
export interface CheckerResult {
  readonly valid: Validity;
  /** One sentence; present whenever `valid` is not true. */
  readonly reason?: string;
  readonly findings?: readonly Finding[];
  /** What it did not judge. Left out: nothing. See `withSetAside` for what that means for the verdict. */
  readonly setAside?: readonly SetAside[];
  /** Figures of this checker's own. */
  readonly details?: JsonObject;
}

/**
 * A result with what was left out beside it: by the checker itself, and by those before it. Where a violation may hide in that,
 * a history is not valid but unknown.
 */
export function withSetAside(result: CheckerResult, before: readonly SetAside[]): CheckerResult {
  const all = [...before, ...(result.setAside ?? [])];
  if (all.length === 0) return result;
  const hiding = all.find(({ mayHide }) => mayHide);
  if (result.valid !== true || hiding === undefined) return { ...result, setAside: all };
  const reason = `A violation may hide in what was set aside: ${setAsideText(hiding)}`;
  return { ...result, valid: "unknown", reason, setAside: all };
}
