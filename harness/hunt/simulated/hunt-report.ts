import { unmetGoals } from "../../core/history/sometimes.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import type { Seed } from "../../core/random.ts";
import { asJson } from "../../core/text/as-json.ts";
import { countOf, countText, durationText } from "../../core/text/numbers.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { spanText } from "../../core/time/span-text.ts";
import { broadEntries, isListedAs } from "../../core/verdicts/failure-groups.ts";
import { storyDocument, storyLines } from "../../report/stories.ts";
import { isBuiltIn } from "../../system/registry.ts";
import type { HuntFlags } from "../hunt-request.ts";
import type { SavedError, SavedRun } from "../save-run.ts";
import { commonestFirst, type Occurrences } from "../tally.ts";
import type { Find, HuntResult } from "./hunt.ts";
import { huntedWorkloads } from "./hunt-plan.ts";
import { lengthOf, outageOf } from "./outages.ts";
import type { ShrunkRun } from "./shrink/shrink-run.ts";

/** A violation that has been saved in run folders. */
export interface SavedViolation {
  readonly run: SavedRun;
  /** Null if shrinking was disabled. */
  readonly shrunk: ShrunkRun | null;
}

/** What a hunt found and saved. */
export interface HuntFindings {
  readonly result: HuntResult;
  readonly catches: readonly SavedViolation[];
  /** The folders of the UNKNOWN runs that were saved, by seed. */
  readonly examples: ReadonlyMap<Seed, string>;
  /** The saved runs of operations that failed while no fault was active, by their error. Default: none. */
  readonly errors?: ReadonlyMap<string, SavedError>;
  readonly planOf: (seed: Seed) => Plan;
}

const MAX_LISTED = 10;
const ALL_CUT_SHORT =
  "UNKNOWN: a known failure ended every run before it could be checked. Fix it, or leave out the fault that causes it.";

export function huntIntroduction(flags: HuntFlags): string {
  const { jobs, run, seedCount, timeLimitMs, firstSeed } = flags;
  const bugs = run.bugs.length === 0 ? "" : `, planted: ${run.bugs.join(", ")}`;
  const pairs = Object.entries(run.settings).map((pair) => pair.join("="));
  const settings = pairs.length === 0 ? "" : ` with ${pairs.join()}`;
  const limits = [
    ...(seedCount === null ? [] : [countOf(seedCount, "seed")]),
    ...(timeLimitMs === null ? [] : [`${timeLimitMs / 1_000} s`]),
  ];
  const workloads = huntedWorkloads(flags);
  const turns = workloads.length > 1 ? ` Workloads take turns: ${workloads.join(", ")}.` : "";
  return `${run.system}${settings}${bugs}: ${limits.join(" or ")} starting at seed ${firstSeed}, ${countOf(jobs, "process", "processes")}${flags.remote ? " on workers" : ""}.${turns}`;
}

/** Announces a violation while the hunt continues. */
export function foundText({ group, plan, run }: Find, { keepGoing }: HuntFlags): string {
  // A hunt that stops here soon prints the reason of the shrunk run.
  return `Found ${group} in seed ${plan.seed}${keepGoing ? `: ${run.reason}` : "."} To repeat it: ${plan.reproduce}`;
}

/** Formats a hunt's result as text. A hunt that stopped at a violation shows only that violation. */
export function huntReport(findings: HuntFindings, flags: HuntFlags): string {
  const { catches, result } = findings;
  const { operations, seeds, known } = result.tally;
  const none = `No ${known.size > 0 ? "new " : ""}violation found in ${countOf(seeds, "seed")}, ${countOf(operations, "operation")}.`;
  const lines = [
    ...(catches.length === 0 ? [none] : catches.flatMap((it) => violationLines(it, flags))),
    ...(catches.length === 0 || flags.keepGoing ? remarks(findings, flags) : []),
  ];
  return `${lines.join("\n")}\n`;
}

/** The entries of `knownFailures` that matched no failure. */
export function neverOccurred({ planOf, result }: HuntFindings, flags: HuntFlags): string[] {
  const groups = [...result.tally.known.keys()];
  const { knownFailures = [] } = planOf(flags.firstSeed);
  return knownFailures.filter((entry) => !groups.some((group) => isListedAs(entry, group)));
}

function warningsOf({ planOf, result }: HuntFindings, flags: HuntFlags): readonly string[] {
  return broadEntries(planOf(flags.firstSeed).knownFailures ?? [], [...result.tally.known.keys()]);
}

export function remarks(findings: HuntFindings, flags: HuntFlags): readonly string[] {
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
    ...(tally.isAllCutShort ? [ALL_CUT_SHORT] : []),
    ...(thin > 0 && !tally.hasTooManyIdle
      ? [`Not tested: ${countText(thin)} of ${all}, in which ${whyThin}.`]
      : []),
    ...listed(
      `${countOf(tally.unknown + (tally.hasTooManyIdle ? tally.idle : 0), "run")} ended with verdict UNKNOWN:`,
      tally.unknownKinds,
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

/** Formats a hunt's result as JSON. */
export function huntDocument(findings: HuntFindings, flags: HuntFlags): string {
  return asJson(huntFacts(findings, flags));
}

export function huntFacts(findings: HuntFindings, flags: HuntFlags): object {
  const { catches, errors, examples, planOf, result } = findings;
  const { tally, elapsedMs, limits } = result;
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
    ...(limits.length > 0 && { notTested: limits }),
    finds: catches.map(({ run, shrunk }) => ({
      ...factsOf(run),
      shrunk: shrunk === null ? null : shrunkFacts(shrunk),
    })),
  };
}

/** Shows the shrunk run if there is one, and otherwise the run that was found. */
function violationLines(
  { run: found, shrunk }: SavedViolation,
  { subject }: HuntFlags,
): readonly string[] {
  const run = shrunk?.kind === "shrunk" ? shrunk.run : found;
  const { folder, group, reason, report } = run;
  const accept = `to accept this failure, add ${JSON.stringify(group)} to knownFailures`;
  return [
    `✗ ${group}  seed ${found.plan.seed}`,
    // Next to lines of code, the lines of the history need their name.
    `  ${isBuiltIn(subject.system) ? reason : reason.replace(/\blines? \d/, "history $&")}`,
    ...storyLines(run.story),
    ...(shrunk === null ? [] : [shrunkLine(shrunk)]),
    ...outageLines(run.plan),
    ...(report === null ? [] : [`  report  ${report}`]),
    `  replay  npx faultline replay ${shellWord(folder)}/plan.json`,
    ...(shrunk?.kind === "shrunk" ? [] : [`  or      ${found.plan.reproduce}`]),
    ...(isBuiltIn(subject.system) ? [] : [`  known?  ${accept}`]),
  ];
}

function outageLines(plan: Plan): readonly string[] {
  const hint = "If your system need not survive that, set toleratedOutage in its definition.";
  if (plan.longOutage && plan.schedule === null)
    return [`  This seed has a long outage (${plan.longOutage.fault}). ${hint}`];
  const outage = outageOf(plan);
  const length = outage && `${spanText(lengthOf(outage))} (${outage.fault})`;
  return length ? [`  This failure needs an outage of about ${length}. ${hint}`] : [];
}

function shrunkLine(result: ShrunkRun): string {
  if (result.kind === "failed") return `  Not shrunk: ${result.why}`;
  const { faults, operations, nodes, runs, isInterrupted, isMinimal } = result.shrunk;
  const why = isInterrupted ? "; interrupted" : "; the shrink budget ran out";
  const size = `${countOf(faults, "fault")}, ${countOf(operations, "operation")}, ${countOf(nodes, "node")}`;
  const effort = `${countOf(runs, "run")}, ${durationText(result.elapsedMs * NS_PER_MS)}`;
  return `  Shrunk to ${size} (${effort}${isMinimal ? "" : why})`;
}

function shrunkFacts(result: ShrunkRun): object {
  if (result.kind === "failed") return { failed: result.why };
  const { faults, operations, nodes, runs, isMinimal } = result.shrunk;
  const elapsedMs = Math.round(result.elapsedMs);
  const outage = outageOf(result.run.plan);
  const reproduce = `npx faultline replay ${shellWord(result.run.folder)}/plan.json`;
  return {
    ...factsOf(result.run),
    reproduce,
    faults,
    operations,
    nodes,
    runs,
    elapsedMs,
    isMinimal,
    ...(outage && { outageMs: Math.round(lengthOf(outage)) }),
  };
}

function factsOf({ fingerprint, folder, group, hash, plan, reason, story }: SavedRun): object {
  return {
    fingerprint,
    group,
    seed: plan.seed,
    reason,
    hash,
    folder,
    reproduce: plan.reproduce,
    story: storyDocument(story),
  };
}
