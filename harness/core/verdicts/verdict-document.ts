import type { IoSite } from "../faults/io-sites.ts";
import type { Json } from "../values/json.ts";
import type { NotTested } from "./not-tested.ts";
import type { UnknownCause } from "./unknown-cause.ts";
import type { CheckerResult, Doubt, Gap, Validity } from "./verdict.ts";

/** Operation counts by outcome. Operations that never completed count only in `invoked`. */
export interface OutcomeCounts {
  readonly invoked: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
}

/** Outcome counts for one fault type. */
export interface FaultCounts {
  /** Attempts, whatever their outcome. */
  readonly planned: number;
  /** Injections. */
  readonly installed: number;
  /** Injections that evidence confirmed. */
  readonly verified: number;
  /** Heals that evidence confirmed. */
  readonly healed: number;
  readonly skipped: number;
  readonly failed: number;
}

/** verdict.json: the results of a run and how to reproduce it. */
export interface VerdictDocument {
  readonly schema: 1;
  readonly valid: Validity;
  /** Present if a checked run is unknown, except in files of older versions. */
  readonly unknownBecause?: UnknownCause;
  /** The verdict in one plain sentence. */
  readonly reason: string;
  /** The names of the violations. Like `doubts` and `gaps`, it leaves out known failures, and is absent in files of older versions. */
  readonly violations?: readonly string[];
  readonly doubts?: readonly Doubt[];
  readonly gaps?: readonly Gap[];
  /** What the run did not exercise. Absent in files of older versions. */
  readonly notTested?: readonly NotTested[];
  /** The failures that occurred and are listed as known, by the names of their groups. Absent if there were none. */
  readonly knownFailures?: readonly string[];
  readonly seed: number;
  readonly system: string;
  readonly workload: string;
  readonly driver: string;
  readonly bugs: readonly string[];
  readonly startedAt: string;
  /** From the first to the last line of the history. */
  readonly durationMs: number;
  readonly checkers: Readonly<Record<string, CheckerResult>>;
  readonly ops: {
    readonly total: OutcomeCounts;
    readonly byF: Readonly<Record<string, OutcomeCounts>>;
  };
  readonly nemesis: Readonly<Record<string, FaultCounts>>;
  /** Message counts by outcome, if the driver tracks them. */
  readonly messages: Json;
  /** Unexpected node behavior, such as crashes or invalid output. */
  readonly incidents: readonly {
    readonly node: string;
    readonly kind: string;
    readonly message: string;
  }[];
  /** Harness errors that did not prevent the analysis. */
  readonly problems: readonly string[];
  readonly interrupted: boolean;
  /** The syncs and renames that the servers made. Absent unless the run recorded them. */
  readonly ioSites?: readonly IoSite[];
  /** The messages of the Antithesis SDK assertions that held or were reached, and of those that should have. */
  readonly assertions?: Readonly<Record<"held" | "neverHeld", readonly string[]>>;
  /**
   * A hash of all events of a simulated run. The same plan gives the same hash on any machine. Null for other drivers.
   */
  readonly hash: string | null;
  /** The command that repeats the run. */
  readonly reproduce: string;
}
