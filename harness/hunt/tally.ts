import type { Seed } from "../core/random.ts";
import { withoutValues } from "../core/verdicts/failure-groups.ts";
import { timeoutGaps } from "../core/verdicts/timeouts.ts";
import type { UnknownCause } from "../core/verdicts/unknown-cause.ts";
import type { Gap, Validity } from "../core/verdicts/verdict.ts";
import type { RunSummary } from "./run-summary.ts";

export interface UnknownRun {
  readonly seed: Seed;
  readonly reason: string;
}

/** The number of runs in which a consistency model held, was violated, or could not be decided. */
export interface ModelCount {
  readonly held: number;
  readonly broken: number;
  readonly undecided: number;
  /** The lowest seed that violated the model, and the anomaly if it has a name. Null if no seed did. */
  readonly first: { readonly seed: Seed; readonly anomaly: string | null } | null;
}

/** The runs that have something in common, and the one with the lowest seed. */
export interface Occurrences {
  readonly seeds: number;
  readonly seed: Seed;
  readonly run: RunSummary;
}

const NONE: ModelCount = { held: 0, broken: 0, undecided: 0, first: null };

/** The maximum number of unknown runs whose reasons are kept. All of them are still counted. */
const MAX_UNKNOWN_RUNS = 100;

/** A message whose values are not recognized could otherwise add an entry for each seed. */
const MAX_KINDS = 100;

/** With a larger share of idle runs, a hunt tests too little to count as valid. */
const MAX_IDLE_SHARE = 0.1;

/** A hunt on real nodes has only a few runs. With this many, one of them may be idle. */
const RUNS_FOR_ONE_IDLE = 3;

/** The running totals of a hunt. Memory use does not grow with the number of seeds. */
export class Tally {
  seeds = 0;
  events = 0;
  virtualMs = 0;
  cpuMs = 0;
  operations = 0;
  violations = 0;
  unknown = 0;
  /** What it means if the hunt is UNKNOWN. */
  unknownCause: UnknownCause = "weak-test";
  /** Runs in which no operation succeeded. Heavy random faults cause a few, even in a correct system. */
  idle = 0;
  /** Runs that a known failure ended before they could be checked. */
  cutShort = 0;
  /** The known failures that occurred, by group. */
  readonly known = new Map<string, Occurrences>();
  /** Runs in which the system served almost no requests. */
  starved = 0;
  /** The operations that failed while no fault was active, by their error. */
  readonly unprovoked = new Map<string, Occurrences>();
  /** The subjects that some run has tested. */
  readonly covered = new Set<string>();
  /** Runs whose faults were all over before the system first worked, and runs in which a fault came later. */
  readonly #faulted = { tooEarly: 0, inTime: 0 };
  readonly #gaps = new Map<string, Gap & UnknownRun>();
  readonly #unknownKinds = new Map<string, Occurrences>();
  readonly #idleKinds = new Map<string, Occurrences>();
  readonly #fingerprints = new Set<string>();
  readonly #unknownRuns: UnknownRun[] = [];
  /** The number of runs in which each coverage mark occurred. */
  readonly #marks = new Map<string, number>();
  readonly #models = new Map<string, ModelCount>();
  /** The sums of all runs, and the first run with such a timeout. */
  readonly #timeliness = { late: 0, timely: 0, seed: 0 };
  #isReal = false;

  add(seed: Seed, run: RunSummary): void {
    this.seeds++;
    this.#isReal ||= run.evidence !== undefined;
    this.events += run.eventCount;
    this.virtualMs += run.virtualMs;
    this.cpuMs += run.cpuMs;
    this.operations += run.operationCount;
    if (run.isTooEarly) this.#faulted.tooEarly++;
    else if (run.faultCount > 0 && !run.isIdle) this.#faulted.inTime++;
    if (run.isStarved) this.starved++;
    if (run.valid === false) this.violations++;
    if (run.fingerprint !== null) this.#fingerprints.add(run.group ?? run.fingerprint);
    for (const group of run.known ?? []) count(this.known, group, seed, run);
    for (const error of run.unprovoked ?? []) count(this.unprovoked, error, seed, run);
    if (run.valid === "unknown" && run.isCutShort) this.cutShort++;
    else if (run.isIdle) this.#addIdle(seed, run);
    else if (run.valid === "unknown" && run.evidence?.doubt !== null) this.#addUnknown(seed, run);
    const { covered = [], gaps = [] } = run.evidence ?? run.responses ?? {};
    for (const subject of covered) this.covered.add(subject);
    for (const gap of gaps)
      if (!this.#gaps.has(gap.subject)) this.#gaps.set(gap.subject, { ...gap, seed });
    if (this.#timeliness.late === 0) this.#timeliness.seed = seed;
    this.#timeliness.late += run.timeliness?.late ?? 0;
    this.#timeliness.timely += run.timeliness?.timely ?? 0;
    for (const [mark, count] of Object.entries(run.marks))
      this.#marks.set(mark, (this.#marks.get(mark) ?? 0) + Number(count > 0));
    for (const [model, holds] of Object.entries(run.models))
      this.#countModel(model, holds, { seed, anomaly: run.brokenBy[model] ?? null });
  }

  /** The runs that make the hunt inconclusive, by their reason without its values. */
  get unknownKinds(): ReadonlyMap<string, Occurrences> {
    return new Map([...this.#unknownKinds, ...(this.hasTooManyIdle ? this.#idleKinds : [])]);
  }

  /** The gaps that no run has closed, each with the first run that had it. */
  get openGaps(): readonly (Gap & UnknownRun)[] {
    const ofAllRuns = timeoutGaps(this.#timeliness).flatMap((gap) =>
      this.#gaps.has(gap.subject) ? [] : { ...gap, seed: this.#timeliness.seed },
    );
    return [...this.#gaps.values(), ...ofAllRuns].filter(
      ({ subject }) => !this.covered.has(subject),
    );
  }

  get hasTooManyIdle(): boolean {
    const least = this.#isReal && this.seeds >= RUNS_FOR_ONE_IDLE ? 1 : 0;
    return this.idle > Math.max(least, MAX_IDLE_SHARE * this.seeds);
  }

  /** Whether the hunt is UNKNOWN unless it found a violation. */
  get isInconclusive(): boolean {
    return (
      this.unknown > 0 ||
      this.hasTooManyIdle ||
      this.isAllCutShort ||
      this.isAllTooEarly ||
      this.openGaps.length > 0
    );
  }

  get isAllTooEarly(): boolean {
    return this.#faulted.tooEarly > 0 && this.#faulted.inTime === 0;
  }

  get isAllCutShort(): boolean {
    return this.cutShort > 0 && this.cutShort === this.seeds;
  }

  /** By consistency model, in the order of the checkers. */
  get models(): ReadonlyMap<string, ModelCount> {
    return this.#models;
  }

  /** The number of distinct violation types. */
  get fingerprints(): number {
    return this.#fingerprints.size;
  }

  /** The first runs with an unknown result. */
  get unknownRuns(): readonly UnknownRun[] {
    return this.#unknownRuns;
  }

  /** The number of runs in which each coverage mark occurred, rarest first. */
  get marks(): readonly (readonly [mark: string, runs: number])[] {
    return [...this.#marks].sort(([a, m], [b, n]) => m - n || (a < b ? -1 : 1));
  }

  #countModel(model: string, holds: Validity, here: NonNullable<ModelCount["first"]>): void {
    const { held, broken, undecided, first } = this.#models.get(model) ?? NONE;
    const isFirst = holds === false && (first === null || here.seed < first.seed);
    this.#models.set(model, {
      held: held + (holds === true ? 1 : 0),
      broken: broken + (holds === false ? 1 : 0),
      undecided: undecided + (holds === "unknown" ? 1 : 0),
      first: isFirst ? here : first,
    });
  }

  #addIdle(seed: Seed, run: RunSummary): void {
    this.idle++;
    count(
      this.#idleKinds,
      run.evidence ? "the machine lacked CPU" : "too few operations succeeded",
      seed,
      run,
    );
  }

  #addUnknown(seed: Seed, run: RunSummary): void {
    const { reason } = run;
    this.unknown++;
    if (run.hasSystemFailed) this.unknownCause = "system-failed";
    // Later sentences, and the description of a fault, have details that vary.
    count(this.#unknownKinds, withoutValues(reason.replace(/ \(.*|\. .*/s, "")), seed, run);
    if (this.#unknownRuns.length < MAX_UNKNOWN_RUNS) this.#unknownRuns.push({ seed, reason });
  }
}

export function commonestFirst(kinds: ReadonlyMap<string, Occurrences>): [string, Occurrences][] {
  return [...kinds].sort(([, a], [, b]) => b.seeds - a.seeds || a.seed - b.seed);
}

function count(kinds: Map<string, Occurrences>, kind: string, seed: Seed, run: RunSummary): void {
  const before = kinds.get(kind);
  if (before === undefined && kinds.size >= MAX_KINDS) return;
  const first = before !== undefined && before.seed < seed ? before : { seed, run };
  kinds.set(kind, { ...first, seeds: (before?.seeds ?? 0) + 1 });
}
