import type { FaultWindow } from "../faults/faults.ts";
import { type SkippedItem, skippedItemText } from "../history/skipped.ts";
import type { Json, JsonObject } from "../values/json.ts";
import type { NotTested } from "./not-tested.ts";

/** `"unknown"`: the checker could not decide, or the run tested too little to count as valid. */
export type Validity = true | false | "unknown";

/** False is worse than unknown, which is worse than true. Returns true for no input. */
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
  /** The standard name: `nonlinearizable`, `stale-read`, `lost-write`, `G1c`, ... */
  readonly anomaly: string;
  /** A more specific common name, such as `lost update` for some `G-single` anomalies. */
  readonly called?: string;
  /** Tells different failures with this anomaly apart, such as the error and the line of a crash. The same in every run. */
  readonly group?: string;
  /** The failure's name, if it does not follow from the checker, the anomaly and the group. See `groupName`. */
  readonly name?: string;
  /** The name that earlier releases gave this failure, if it differs. It still matches known failures. */
  readonly oldName?: string;
  /** The `group` of a crash that came first, and so may have caused this failure. */
  readonly afterCrash?: string;
  /** In an invalid result: the claimed models allow this anomaly, so it is not one of the failures. */
  readonly isAllowed?: true;
  /** A short definition of the anomaly. Absent for system-specific anomalies. */
  readonly meaning?: string;
  /** The explanation, one step per line. */
  readonly message: string;
  /** `message` in pieces, so that a report can link the operations that it names. Absent for a message written as a plain string. */
  readonly messageParts?: readonly MessagePart[];
  /** Indexes of the history lines involved, ascending. */
  readonly ops: readonly number[];
  /** The same operations as 1-based lines of the checked file. */
  readonly lines?: readonly number[];
  readonly key?: Json;
  /** A partial linearization, which reports show next to the operation that cannot be placed. */
  readonly placement?: Placement;
  /** Present if the finding is about an acknowledged write that a later operation missed, in a run with faults. */
  readonly blame?: Blame;
}

/** When a write went missing, as history indexes, and the faults that were active during that time. */
export interface Blame {
  /** The completion of the write. */
  readonly acknowledged: number;
  /** The invocation of the last operation that still saw the write, if there was one. */
  readonly lastSeen?: number;
  /** The invocation of the first operation after that which missed the write, or its completion if a fault started in between. */
  readonly contradicted: number;
  readonly faults: readonly Omit<FaultWindow, "target">[];
  /**
   * True for a counter, whose reads do not show which add is missing. `acknowledged` is then the first add, and the
   * other operations are reads that counted enough or too little.
   */
  readonly isCounter?: true;
}

/** How many of the acknowledged writes are missing at the end of a history. */
export interface LostWrites {
  readonly lost: number;
  readonly acknowledged: number;
  /** True if more writes may be lost than the final reads can show, as in a register or a counter. */
  readonly isLowerBound?: true;
}

/** Literal text, or the position of some operations (`line 7`) together with their `Op.index`. */
export type MessagePart = string | { readonly text: string; readonly ops: readonly number[] };

/** Invocation indexes of operations. */
export interface Placement {
  /** A legal order of the other operations. */
  readonly order: readonly number[];
  /** The operation that fits nowhere in that order. */
  readonly stuck: number;
}

/** A figure that the terminal summary and the HTML report show, whatever the verdict. */
export interface Measurement {
  /** What was measured. The terminal shows up to 15 characters. */
  readonly name: string;
  /** The result with its units, such as `3 of 120 reads, by up to 40 ms`. */
  readonly text: string;
}

/** A reason for UNKNOWN that no other run can remove, such as a failed recovery or a checker that timed out. */
export interface Doubt {
  readonly reason: string;
  /** Present if the system failed, as in `nodes/exit: out of memory`. Only such a doubt can be a known failure. */
  readonly name?: string;
  /** The name that earlier releases gave this failure, if it differs. It still matches known failures. */
  readonly oldName?: string;
  /** The node whose log explains the failure. */
  readonly node?: string;
  /** Indexes of the history lines that led to the failure, ascending. */
  readonly ops?: readonly number[];
}

/** Something that had to be tested and was not. It makes a run UNKNOWN, and a hunt too, unless another run covers its subject. */
export interface Gap {
  /** The same in every run, such as `fault kill`. */
  readonly subject: string;
  readonly reason: string;
}

/** How many requests timed out, and how many got a result. */
export interface Timeliness {
  readonly late: number;
  readonly timely: number;
}

/** The result of one checker on one history. */
export interface CheckerResult {
  readonly valid: Validity;
  /** One sentence; present whenever `valid` is not true. */
  readonly reason?: string;
  readonly findings?: readonly Finding[];
  /** Doubts and gaps are listed in an invalid result too, so that a known failure cannot hide them. See `withDoubts`. */
  readonly doubts?: readonly Doubt[];
  readonly gaps?: readonly Gap[];
  /** The subjects that this run did test, which closes the gaps of other runs. */
  readonly covered?: readonly string[];
  /** Of the requests that no fault affected. A hunt sums these, because a small run has too few to decide. */
  readonly timeliness?: Timeliness;
  /** The parts of the history that were not checked. See `withSkipped` for the effect on the verdict. */
  readonly setAside?: readonly SkippedItem[];
  /** Present in an invalid result if writes were lost. */
  readonly lostWrites?: LostWrites;
  /** What the run did not exercise. */
  readonly notTested?: readonly NotTested[];
  readonly measurements?: readonly Measurement[];
  /** Checker-specific data. */
  readonly details?: JsonObject;
}

/** The doubts of a result. An unknown result that lists neither doubts nor gaps has its reason as one. */
export function doubtsOf({ doubts, gaps, reason, valid }: CheckerResult): readonly Doubt[] {
  if (doubts || gaps || valid !== "unknown") return doubts ?? [];
  return [{ reason: reason ?? "A checker could not decide." }];
}

/** Sets the doubts and gaps of a result. Unless it is invalid, they decide whether it is valid or unknown, and why. */
export function withDoubts(
  result: CheckerResult,
  doubts: readonly Doubt[],
  gaps: readonly Gap[] = [],
): CheckerResult {
  const { doubts: _doubts, gaps: _gaps, ...rest } = result;
  const listed = {
    ...rest,
    ...(doubts.length > 0 && { doubts }),
    ...(gaps.length > 0 && { gaps }),
  };
  if (result.valid === false) return listed;
  const first = doubts[0] ?? gaps[0];
  return first ? { ...listed, valid: "unknown", reason: first.reason } : { ...listed, valid: true };
}

/**
 * Adds the items that were skipped before the checker ran to its result. A valid result becomes unknown if a skipped
 * item could hide a violation.
 */
export function withSkipped(result: CheckerResult, before: readonly SkippedItem[]): CheckerResult {
  const all = [...before, ...(result.setAside ?? [])];
  if (all.length === 0) return result;
  const hiding = all.find(({ mayHide }) => mayHide);
  if (result.valid !== true || hiding === undefined) return { ...result, setAside: all };
  const reason = `Part of the history was not checked and could hide a violation: ${skippedItemText(hiding)}`;
  return { ...result, valid: "unknown", reason, setAside: all };
}
