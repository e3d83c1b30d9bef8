// A hunt's findings in the terminal.

import { countOf } from "../../../core/text/numbers.ts";
import { shellWord } from "../../../options/command-line.ts";
import type { ClusterHunt } from "../cluster-request.ts";
import { type ClusterFind, NO_FAULT, type SavedFailure } from "./findings.ts";

const MOST_CONSEQUENCES = 4;

/** The story follows at the end, when the cause is known. A suite reads the first line of a hunt that it has killed. */
export function sightingLines(failure: SavedFailure, atMs: number): readonly string[] {
  return [titleOf(failure, failure.group, atMs), `  report  ${failure.folder}/report.html`];
}

export function findLines(find: ClusterFind, { run }: ClusterHunt): readonly string[] {
  const { cause, consequences, foundAfterMs, functions = [], name, repeats, shrunk } = find;
  const { folder, plan, reason, storyLines } = shrunk ?? find;
  const varied = Object.entries(plan.settings).filter(([setting]) => !(setting in run.settings));
  const which = shrunk
    ? `Shrunk to ${Math.round(plan.timeLimitMs / 1_000)} s. That plan`
    : "Not shrunk. The plan";
  const more = consequences.length - MOST_CONSEQUENCES;
  const also = [...consequences.slice(0, MOST_CONSEQUENCES), ...(more > 0 ? [`${more} more`] : [])];
  return [
    titleOf(find, name, foundAfterMs),
    ...(cause === NO_FAULT ? ["  It needs no fault."] : []),
    ...reason.split("\n").map((line) => `  ${line}`),
    // The process of the run does not know the width of the terminal.
    ...storyLines.map((line) => line.slice(0, process.stdout.columns)),
    // A simulated run replays exactly.
    ...(repeats && plan.driver !== "sim"
      ? [`  ${which} failed in ${repeats.failures} of ${countOf(repeats.runs, "run")}.`]
      : []),
    ...(cause === NO_FAULT ? [] : [`  cause   ${cause}`]),
    ...(functions.length > 0 ? [`  code    only in failed runs: ${functions.join(", ")}`] : []),
    ...(also.length > 0 ? [`  also    ${also.join("; ")}`] : []),
    `  cluster ${[countOf(plan.nodes.length, "node"), ...varied.map((it) => it.join("="))].join(", ")}`,
    `  report  ${folder}/report.html`,
    `  known?  to accept this failure, pass --known-failure ${shellWord(name)}`,
  ];
}

export function tableLines(finds: readonly ClusterFind[]): readonly string[] {
  if (finds.length === 0) return [];
  const width = Math.max(...finds.map((it) => it.cause.length), "cause".length);
  const rowOf = (runs: string, cause: string, name: string) =>
    `  ${runs.padEnd(6)}  ${cause.padEnd(width)}  ${name}`;
  return [
    "",
    rowOf("runs", "cause", "finding"),
    ...finds.flatMap((it) => [
      rowOf(String(it.runs), it.cause, it.name),
      `  replay  ${(it.shrunk ?? it).plan.reproduce}`,
    ]),
  ];
}

function titleOf({ isViolation, plan }: SavedFailure, name: string, atMs: number): string {
  return `${isViolation ? "✗" : "?"} ${name}  seed ${plan.seed}, after ${Math.round(atMs / 1_000)} s`;
}
