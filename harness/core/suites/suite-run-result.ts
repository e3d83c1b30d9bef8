import type { Interval } from "../values/statistics.ts";
import type { ResultLine } from "./results-log.ts";

/** A task with its result. `line` is null if the task was not run. */
export interface TaskResult {
  readonly task: RecordedTask;
  readonly line: ResultLine | null;
  /** The status of the violation, if there is one. */
  readonly standing: ViolationStatus | null;
}

/** The fields of a task that are needed to evaluate a suite run. */
export interface RecordedTask {
  readonly id: string;
  readonly why: ResultLine["why"];
  readonly seed: number;
  readonly estimateMs: number;
  readonly cell: { readonly id: string } & Pick<
    ResultLine,
    "system" | "workload" | "nemesis" | "driver" | "bug"
  >;
}

/** A violation that is reported, but does not fail suite runs up to the day `until`. */
export type Quarantine = Readonly<Record<"fingerprint" | "owner" | "link" | "until", string>>;

/** `new`: not seen in an earlier suite run. `quarantined`: reported, but does not fail the suite run. */
export type ViolationStatus = "new" | "known" | "quarantined" | "quarantine-expired";

export interface SuiteRunResult {
  readonly suite: string;
  readonly runName: string;
  readonly cells: readonly TaskResult[];
  readonly records: readonly TrackRecord[];
  readonly quarantine: readonly (Quarantine & { readonly isExpired: boolean })[];
  readonly counts: {
    readonly violation: number;
    readonly quarantined: number;
    readonly unknown: number;
    readonly infrastructure: number;
    readonly notRun: number;
    readonly passed: number;
  };
  readonly canaries: { readonly planned: number; readonly found: number };
  /** The reasons why the suite run did not pass, most severe first. */
  readonly objections: readonly Objection[];
}

export interface Objection {
  readonly exitCode: 1 | 2 | 255;
  readonly message: string;
  readonly cell: string | null;
}

/** The history of one fingerprint across suite runs. */
export interface TrackRecord {
  readonly fingerprint: string;
  readonly anomaly: string;
  readonly checker: string;
  readonly system: string;
  readonly workload: string;
  readonly nemesis: string | null;
  /** The jobs that found the violation. */
  readonly cells: readonly string[];
  readonly firstSeen: Sighting;
  readonly lastSeen: Sighting;
  /** The violation appeared in `hits` of the `tries` conclusive runs of those jobs since it was first seen. */
  readonly hits: number;
  readonly tries: number;
  /** The 95% Wilson score interval. */
  readonly hitRate: Interval;
  /** Number of suite runs since the last sighting in which one of those jobs had a conclusive result. */
  readonly runsSinceSeen: number;
  /** The most recent result with this violation. */
  readonly example: ResultLine;
}

export interface Sighting {
  readonly runName: string;
  readonly commit: string | null;
}

/** The results of one job over the recent suite runs. */
export interface TrendRow {
  readonly cell: string;
  /** Oldest first. Null where the job was not run. */
  readonly suiteRuns: readonly (TrendMark | null)[];
  readonly violations: number;
  readonly runs: number;
}

export interface TrendMark {
  readonly outcome: ResultLine["outcome"] | "quarantined";
  readonly runName: string;
  readonly reason: string;
  readonly fingerprint: string | null;
}

/** How much a suite run tested. A silent drop means that the test has become weaker. */
export interface TrendEffort {
  readonly runName: string;
  readonly ops: number;
  /** The fraction of operations with an unknown outcome, or null if there were no operations. */
  readonly indeterminate: number | null;
  readonly faultsVerified: number;
}

export interface Trend {
  readonly suiteRuns: readonly string[];
  readonly rows: readonly TrendRow[];
  readonly effort: readonly TrendEffort[];
  /** The median number of operations in the suite runs before the latest one. */
  readonly medianOps: number | null;
}
