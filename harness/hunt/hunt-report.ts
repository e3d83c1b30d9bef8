import { NS_PER_MS } from "../core/ids.ts";
import { asJson } from "../report/text/as-json.ts";
import { countOf, countText, durationText } from "../report/text/numbers.ts";
import { unmetGoals } from "../simulator/engine/sometimes.ts";
import type { Find, HuntResult } from "./hunt.ts";
import type { HuntFlags } from "./hunt-request.ts";
import type { SavedRun } from "./save-run.ts";
import type { ShrunkRun } from "./shrink/shrink-run.ts";

/** A violation that has been saved in run folders. */
export interface SavedViolation {
  readonly run: SavedRun;
  /** Null if shrinking was disabled. */
  readonly shrunk: ShrunkRun | null;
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
  return `${run.system}${settings}${bugs}: ${limits.join(" or ")} starting at seed ${firstSeed}, ${countOf(jobs, "process", "processes")}${flags.remote ? " on workers" : ""}.`;
}

/** Announces a violation while the hunt continues. */
export function foundText({ fingerprint, plan, run }: Find): string {
  return `Found ${fingerprint} in seed ${plan.seed}: ${run.reason} To repeat it: ${plan.reproduce}`;
}

/** Formats a hunt's result as text. */
export function huntReport(
  { limits, tally }: HuntResult,
  catches: readonly SavedViolation[],
): string {
  const lines = catches.flatMap(violationLines);
  if (catches.length === 0)
    lines.push(
      `No violation found in ${countOf(tally.seeds, "seed")}, ${countOf(tally.operations, "operation")}.`,
    );
  if (tally.idle > 0) lines.push(idleLine(tally));
  if (tally.unknown > 0) {
    lines.push(`${countOf(tally.unknown, "run")} ended with verdict UNKNOWN:`);
    for (const { seed, reason } of tally.unknownRuns) lines.push(`  seed ${seed}: ${reason}`);
    const unlisted = tally.unknown - tally.unknownRuns.length;
    if (unlisted > 0) lines.push(`  and ${countText(unlisted)} more`);
  }
  for (const { hint = "", message } of limits) lines.push(`Not tested: ${message} ${hint}`);
  const neverHeld = unmetGoals(tally.marks);
  if (neverHeld.length > 0) {
    const count = countOf(neverHeld.length, "`sometimes` assertion");
    lines.push(`Not tested: ${count} never held in ${countOf(tally.seeds, "seed")}:`);
    for (const message of neverHeld) lines.push(`  ${message}`);
  }
  return `${lines.join("\n")}\n`;
}

/** Formats a hunt's result as JSON. */
export function huntDocument(
  { tally, elapsedMs, limits }: HuntResult,
  catches: readonly SavedViolation[],
): string {
  const { seeds, events, operations, violations, unknown, unknownRuns, virtualMs } = tally;
  return asJson({
    schema: 1,
    seeds,
    events,
    operations,
    virtualMs,
    elapsedMs: Math.round(elapsedMs),
    violations,
    unknown,
    unknownRuns,
    idle: tally.idle,
    marks: Object.fromEntries(tally.marks),
    neverHeld: unmetGoals(tally.marks),
    ...(limits.length > 0 && { notTested: limits }),
    finds: catches.map(({ run, shrunk }) => ({
      ...factsOf(run),
      shrunk: shrunk === null ? null : shrunkFacts(shrunk),
    })),
  });
}

function idleLine({ hasTooManyIdle, idle, seeds }: HuntResult["tally"]): string {
  const count = `${countText(idle)} of ${countOf(seeds, "seed")}`;
  return hasTooManyIdle
    ? `UNKNOWN: too few operations succeeded in ${count}. Raise --run-time, or choose fewer faults.`
    : `Not tested: ${count}, in which the faults let too few operations succeed.`;
}

function violationLines({ run, shrunk }: SavedViolation): readonly string[] {
  const { fingerprint, plan, reason } = run;
  return [
    `✗ ${fingerprint}  seed ${plan.seed}`,
    `  ${reason}`,
    ...filesOf(run),
    `  or      ${plan.reproduce}`,
    ...(shrunk === null ? [] : shrunkLines(shrunk)),
  ];
}

function shrunkLines(result: ShrunkRun): readonly string[] {
  if (result.kind === "failed") return [`Not shrunk: ${result.why}`];
  const { shrunk, elapsedMs, run } = result;
  const { faults, operations, nodes, runs, isInterrupted, isMinimal } = shrunk;
  const why = isInterrupted ? "; interrupted" : "; the shrink budget ran out";
  const size = `${countOf(faults, "fault")}, ${countOf(operations, "operation")}, ${countOf(nodes, "node")}`;
  const effort = `${countOf(runs, "run")}, ${durationText(elapsedMs * NS_PER_MS)}`;
  return [
    `Shrunk to ${size} (${effort}${isMinimal ? "" : why})`,
    `  ${run.reason}`,
    ...filesOf(run),
  ];
}

function filesOf({ folder, report }: SavedRun): readonly string[] {
  return [
    ...(report === null ? [] : [`  report  ${report}`]),
    `  replay  npx faultline replay ${folder}/plan.json`,
  ];
}

function shrunkFacts(result: ShrunkRun): object {
  if (result.kind === "failed") return { failed: result.why };
  const { faults, operations, nodes, runs, isMinimal } = result.shrunk;
  const elapsedMs = Math.round(result.elapsedMs);
  const reproduce = `npx faultline replay ${result.run.folder}/plan.json`;
  return {
    ...factsOf(result.run),
    reproduce,
    faults,
    operations,
    nodes,
    runs,
    elapsedMs,
    isMinimal,
  };
}

function factsOf({ fingerprint, folder, hash, plan, reason }: SavedRun): object {
  return { fingerprint, seed: plan.seed, reason, hash, folder, reproduce: plan.reproduce };
}
