import { NS_PER_MS } from "../../core/ids.ts";
import type { Plan } from "../../core/plans/plan.ts";
import { countOf, durationText } from "../../core/text/numbers.ts";
import { shellWord } from "../../core/text/shell-word.ts";
import { spanText } from "../../core/time/span-text.ts";
import { UNKNOWN_CAUSE_TEXTS } from "../../core/verdicts/unknown-cause.ts";
import { storyDocument, storyLines } from "../../report/stories.ts";
import { isBuiltIn } from "../../system/registry.ts";
import type { HuntFlags } from "../hunt-request.ts";
import {
  factsOf,
  type HuntDocument,
  type HuntReport,
  type HuntTotals,
  remarks,
  totalsOf,
} from "../report.ts";
import type { SavedRun } from "../save-run.ts";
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
export interface HuntFindings extends HuntTotals {
  readonly result: HuntResult;
  readonly catches: readonly SavedViolation[];
}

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
  const { guessesWorkloads, workloads: suitable } = flags.subject.system;
  const omitsRanges = guessesWorkloads && suitable?.includes("ranges") && !run.workload;
  const hint = omitsRanges ? " To test deletes too, list ranges in workloads." : "";
  const turns = workloads.length > 1 ? ` Workloads take turns: ${workloads.join(", ")}.` : "";
  return `${run.system}${settings}${bugs}: ${limits.join(" or ")} starting at seed ${firstSeed}, ${countOf(jobs, "process", "processes")}${flags.remote ? " on workers" : ""}.${turns}${hint}`;
}

/** Announces a violation while the hunt continues. */
export function foundText({ group, plan, run }: Find, { keepGoing }: HuntFlags): string {
  // A hunt that stops here soon prints the reason of the shrunk run.
  return `Found ${group} in seed ${plan.seed}${keepGoing ? `: ${run.reason}` : "."} To repeat it: ${plan.reproduce}`;
}

/** The text of a hunt that stopped at a violation shows only that violation. */
export function huntReport(findings: HuntFindings, flags: HuntFlags): HuntReport {
  const { catches, result } = findings;
  const { operations, seeds, known, isInconclusive, openGaps, unknownCause } = result.tally;
  const isUnknown = catches.length === 0 && isInconclusive;
  const gaps = openGaps.map(({ reason, seed }) => `Not tested: ${reason} See seed ${seed}.`);
  const none = `No ${known.size > 0 ? "new " : ""}violation found in ${countOf(seeds, "seed")}, ${countOf(operations, "operation")}.`;
  const lines = [
    ...(catches.length === 0 ? [none] : catches.flatMap((it) => violationLines(it, flags))),
    ...(catches.length === 0 || flags.keepGoing ? remarks(findings, flags) : []),
    ...(isUnknown ? [...gaps, `UNKNOWN: ${UNKNOWN_CAUSE_TEXTS[unknownCause]}`] : []),
  ];
  const document: HuntDocument = {
    ...totalsOf(findings, flags),
    valid: catches.length > 0 ? false : isUnknown ? "unknown" : true,
    ...(isUnknown && { unknownBecause: unknownCause }),
    ...(result.limits.length > 0 && { notTested: result.limits }),
    finds: catches.map(({ run, shrunk }) => ({
      ...factsOf(run, storyDocument(run.story)),
      shrunk: shrunk && shrunkFacts(shrunk),
    })),
  };
  return { document, text: `${lines.join("\n")}\n` };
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

function shrunkFacts(result: ShrunkRun) {
  if (result.kind === "failed") return { failed: result.why };
  const { faults, operations, nodes, runs, isMinimal } = result.shrunk;
  const elapsedMs = Math.round(result.elapsedMs);
  const outage = outageOf(result.run.plan);
  const reproduce = `npx faultline replay ${shellWord(result.run.folder)}/plan.json`;
  return {
    ...factsOf(result.run, storyDocument(result.run.story)),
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
