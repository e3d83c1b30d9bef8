import { plainNameOf } from "../core/anomaly-names.ts";
import { countOf, countText } from "../report/text/numbers.ts";
import type { NightCell, NightJudgement } from "./judge-night.ts";
import type { TrackRecord } from "./track-record.ts";

export type NightWord = "PASS" | "FAIL" | "UNKNOWN" | "TROUBLE";

/** The night in one word. */
export function wordOf({ objections }: Pick<NightJudgement, "objections">): NightWord {
  switch (objections[0]?.exitCode) {
    case 1:
      return "FAIL";
    case 255:
      return "TROUBLE";
    case 2:
      return "UNKNOWN";
    default:
      return "PASS";
  }
}

/** `PASS`, or what has to be known before it: `3 of 43 cells were run: PASS`. */
export function verdictText(night: NightJudgement): string {
  const coverage = coverageText(night);
  return coverage === null ? wordOf(night) : `${coverage}: ${wordOf(night)}`;
}

/** How much of its plan a night has done, canaries aside; null: all of it. */
export function coverageText({ cells }: Pick<NightJudgement, "cells">): string | null {
  const planned = cells.filter(({ task }) => task.why !== "canary");
  const run = planned.filter(({ line }) => line !== null).length;
  if (run === planned.length) return null;
  return `${countText(run)} of ${countOf(planned.length, "cell")} ${run === 1 ? "was" : "were"} run`;
}

/** How many cells ended in which way; what did not happen is left out. */
export function countsText({ canaries, counts, cells }: NightJudgement): string {
  const fresh = cells.filter(({ standing }) => standing === "new").length;
  const parts: readonly (readonly [number, string])[] = [
    [counts.violation, `violated${fresh > 0 ? ` (${fresh} new)` : ""}`],
    [counts.quarantined, "in quarantine"],
    [counts.unknown, "unknown"],
    [counts.infrastructure, "with trouble of the infrastructure"],
    [counts.passed - canaries.found, "passed"],
    [counts.notRun, "not run"],
  ];
  const told = parts.flatMap(([count, what]) =>
    count === 0 && what !== "passed" ? [] : [`${countText(count)} ${what}`],
  );
  const planned = countOf(canaries.planned, "canary", "canaries");
  const repeated = cells.filter(({ line }) => line !== null && line.attempts > 1).length;
  return [
    told.join(", "),
    ...(canaries.planned > 0 ? [`${canaries.found} of ${planned} found`] : []),
    ...(repeated > 0 ? [`${countOf(repeated, "cell")} took a second attempt`] : []),
  ].join("; ");
}

/** What became of a cell, in a word or two. */
export function outcomeWord({ line, standing }: NightCell): string {
  if (line === null) return "not run";
  if (line.outcome !== "violation") return line.outcome;
  return standing === "quarantined" ? "quarantined" : `violation, ${standing ?? ""}`;
}

/** `write skew (G2-item)` */
export function anomalyText(anomaly: string): string {
  const name = plainNameOf(anomaly);
  return name === anomaly ? name : `${name} (${anomaly})`;
}

/** `3 of 20 runs (5 % to 36 %)` */
export function hitText({
  hitRate,
  hits,
  tries,
}: Pick<TrackRecord, "hits" | "tries" | "hitRate">): string {
  return `${hits} of ${tries} runs (${percent(hitRate.low)} to ${percent(hitRate.high)})`;
}

function percent(rate: number): string {
  return `${Math.round(100 * rate)} %`;
}
