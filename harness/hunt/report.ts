// The result of a hunt, in the simulator or on real nodes.

import { unmetGoals } from "../core/history/sometimes.ts";
import type { Plan } from "../core/plans/plan.ts";
import type { Seed } from "../core/random.ts";
import { countOf, countText } from "../core/text/numbers.ts";
import { broadEntries, isListedAs } from "../core/verdicts/failure-groups.ts";
import type { NotTested } from "../core/verdicts/not-tested.ts";
import type { UnknownCause } from "../core/verdicts/unknown-cause.ts";
import type { Gap, Validity } from "../core/verdicts/verdict.ts";
import { storyDocument, storyLines } from "../report/stories.ts";
import type { codeFacts } from "./code-coverage/summary.ts";
import type { HuntFlags } from "./hunt-request.ts";
import type { SavedError, SavedRun } from "./save-run.ts";
import type { Tally, UnknownRun } from "./tally.ts";
import { commonestFirst, type Occurrences } from "./tally.ts";

export interface HuntReport {
  readonly text: string;
  readonly document: HuntDocument;
}

/** What `hunt --json` prints. */
export interface HuntDocument extends ReturnType<typeof totalsOf>, Partial<ClusterFacts> {
  readonly valid: Validity;
  /** Present if the hunt is unknown. */
  readonly unknownBecause?: UnknownCause;
  readonly finds: readonly FindFacts[];
  readonly notTested?: readonly { readonly kind: string; readonly message: string }[];
}

/** The keys that only a cluster's hunt has. */
export interface ClusterFacts {
  readonly reason: string;
  readonly driver: Plan["driver"];
  readonly ops: Readonly<Record<"invoked" | "ok" | "info", number>>;
  readonly notRecovered: readonly FindFacts[];
  readonly reached: { readonly faults: number; readonly crashedSites: readonly string[] };
  readonly advice: string | null;
  readonly neverHappened: readonly string[];
  readonly doubts: readonly UnknownRun[];
  /** The simulated seeds in which a thread spun. */
  readonly skipped: readonly UnknownRun[];
  readonly gaps: readonly Gap[];
  readonly workShare: number;
  /** Null on real nodes, with `--no-coverage`, and if no program has code sites. */
  readonly codeCoverage: ReturnType<typeof codeFacts> | null;
  readonly page: string;
}

interface FindFacts extends ReturnType<typeof factsOf> {
  readonly shrunk: ReturnType<typeof factsOf> | { readonly failed: string } | null;
  /** These six are only in a cluster's hunt. See docs/causes.md. */
  readonly name?: string;
  readonly cause?: string;
  readonly isProven?: boolean;
  readonly runs?: number;
  readonly consequences?: readonly string[];
  readonly functions?: readonly string[];
  readonly foundAfterMs?: number;
  readonly repeats?: { readonly failures: number; readonly runs: number } | null;
}

export interface HuntTotals {
  readonly result: { tally: Tally; elapsedMs: number; limits: readonly NotTested[] };
  /** The folders of the UNKNOWN runs that were saved, by seed. */
  readonly examples: ReadonlyMap<Seed, string>;
  /** The saved runs of operations that failed while no fault was active, by their error. Default: none. */
  readonly errors?: ReadonlyMap<string, SavedError>;
  readonly planOf: (seed: Seed) => Plan;
}

const MAX_LISTED = 10;
const ALL_TOO_EARLY =
  "UNKNOWN: no fault met a working system. In every run, the faults were over before the first write succeeded. Give the system a ready probe that waits until it serves, or raise --run-time.";
const ALL_CUT_SHORT =
  "UNKNOWN: a known failure ended every run before it could be checked. Fix it, or leave out the fault that causes it.";

/** The entries of `knownFailures` that matched no failure. */
function neverOccurred({ planOf, result }: HuntTotals, flags: HuntFlags): string[] {
  const groups = [...result.tally.known.keys()];
  const { knownFailures = [] } = planOf(flags.firstSeed);
  return knownFailures.filter((entry) => !groups.some((group) => isListedAs(entry, group)));
}

function warningsOf({ planOf, result }: HuntTotals, flags: HuntFlags): readonly string[] {
  return broadEntries(planOf(flags.firstSeed).knownFailures ?? [], [...result.tally.known.keys()]);
}

/** @param tellsFailures whether the runs in which the system failed have findings of their own. */
export function remarks(
  findings: HuntTotals,
  flags: HuntFlags,
  tellsFailures = false,
): readonly string[] {
  const { errors, examples, planOf, result } = findings;
  const { limits, tally } = result;
  const all = countOf(tally.seeds, "seed");
  const listed = (heading: string, kinds: Kinds, textOf: Describe): readonly string[] => {
    const entries = commonestFirst(kinds);
    const shown = entries.slice(0, MAX_LISTED).flatMap(([name, it]) => {
      const { folder = examples.get(it.seed), story = null } = errors?.get(name) ?? {};
      return [
        `  ${countOf(it.seeds, "seed")}: ${textOf(name, it)}`,
        ...storyLines(story),
        ...(folder ? [`    report  ${folder}/report.html`] : []),
        ...(folder && !errors?.has(name) ? [] : [`    ${planOf(it.seed).reproduce}`]),
      ];
    });
    const more = entries.length > MAX_LISTED ? [`  and ${entries.length - MAX_LISTED} more`] : [];
    return entries.length === 0 ? [] : [heading, ...shown, ...more];
  };
  // Heavy faults starve some seeds of any system.
  const thin = Math.max(tally.idle, 2 * tally.starved > tally.seeds ? tally.starved : 0);
  const whyThin =
    thin > 0 && planOf(flags.firstSeed).driver !== "sim"
      ? "the machine lacked CPU"
      : "too few operations succeeded";
  const neverHeld = unmetGoals(tally.marks);
  const goals = `Not tested: ${countOf(neverHeld.length, "`sometimes` assertion")} never held in ${all}:`;
  return [
    ...[...tally.known].map(([name, it]) => `Known failure in ${it.seeds} of ${all}: ${name}`),
    ...warningsOf(findings, flags),
    ...neverOccurred(findings, flags).map(
      (entry) =>
        `The known failure '${entry}' never occurred in ${all}. If it is fixed, remove it from the list.`,
    ),
    ...(tally.isAllTooEarly ? [ALL_TOO_EARLY] : []),
    ...(tally.isAllCutShort ? [ALL_CUT_SHORT] : []),
    ...(thin > 0 && !tally.hasTooManyIdle
      ? [`Not tested: ${countText(thin)} of ${all}, in which ${whyThin}.`]
      : []),
    ...listed(
      `${countOf(tally.unknown + (tally.hasTooManyIdle ? tally.idle : 0), "run")} ended with verdict UNKNOWN:`,
      new Map(
        [...tally.unknownKinds].filter(([, { run }]) => !(tellsFailures && run.hasSystemFailed)),
      ),
      (_, { run }) => run.reason,
    ),
    ...listed(
      "Operations failed while no fault was active (not a violation):",
      tally.unprovoked,
      (name) => name,
    ),
    ...limits.map(({ hint = "", message }) => `Not tested: ${message} ${hint}`.trim()),
    ...(neverHeld.length > 0 ? [goals, ...neverHeld.map((message) => `  ${message}`)] : []),
  ];
}

type Kinds = ReadonlyMap<string, Occurrences>;
type Describe = (name: string, occurrences: Occurrences) => string;

export function totalsOf(findings: HuntTotals, flags: HuntFlags) {
  const { errors, examples, planOf, result } = findings;
  const { tally, elapsedMs } = result;
  const listed = (kinds: Kinds) =>
    [...kinds].map(([name, { seed, seeds }]) => {
      const { folder = examples.get(seed), story } = errors?.get(name) ?? {};
      const { reproduce } = planOf(seed);
      return { name, seeds, seed, reproduce, folder, story: story && storyDocument(story) };
    });
  const { seeds, events, operations, violations, unknown, unknownRuns, virtualMs } = tally;
  return {
    schema: 1,
    seeds,
    events,
    operations,
    virtualMs,
    elapsedMs: Math.round(elapsedMs),
    violations,
    unknown,
    unknownRuns,
    unknownKinds: listed(tally.unknownKinds),
    knownFailures: listed(tally.known),
    neverOccurred: neverOccurred(findings, flags),
    warnings: warningsOf(findings, flags),
    failedWithoutFault: listed(tally.unprovoked),
    idle: tally.idle,
    marks: Object.fromEntries(tally.marks),
    neverHeld: unmetGoals(tally.marks),
  };
}

type Failure = Pick<SavedRun, "fingerprint" | "folder" | "group" | "plan" | "reason">;

export function factsOf(failure: Failure & { readonly hash?: string | null }, story: unknown) {
  const { fingerprint, folder, group, hash = null, plan, reason } = failure;
  const { reproduce, seed } = plan;
  return { fingerprint, group, seed, reason, hash, folder, reproduce, story };
}
