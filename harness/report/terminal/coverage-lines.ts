import { BLOCKING_CHECKER, blockingIn } from "../../core/blocking.ts";
import { faultWindows } from "../../core/faults.ts";
import { availabilityFigures, indeterminateCount } from "../facts/availability-stats.ts";
import { triedBugs } from "../facts/tried-bugs.ts";
import type { RunData } from "../run-data.ts";
import { blockingText } from "../text/blocking.ts";
import { figureText, labelText } from "../text/labels.ts";
import { countOf, countText, shareText } from "../text/numbers.ts";
import type { Line } from "../text/terminal-line.ts";
import { oneLine } from "../text/visible.ts";
import { partitionLines } from "./model-lines.ts";

const MAX_FAULTS = 4;

/** Summary lines on test coverage (faults and operations) and availability. */
export function effortLines(data: RunData): readonly Line[] {
  const { total } = data.verdict.ops;
  const indeterminate = indeterminateCount(total);
  const counts = `${countText(total.ok)} ok, ${countText(total.fail)} failed, ${countText(indeterminate)} indeterminate (${shareText(indeterminate, total.invoked)})`;
  return [
    ...faultLines(data),
    { label: "operations", text: `${countText(total.invoked)}: ${counts}` },
    { label: "availability", text: availabilityText(data) },
    ...blockingLines(data),
    ...partitionLines(data),
    ...detectionLine(data),
  ];
}

/** For a valid run, how often similar runs detect each planted bug, if that was measured. */
function detectionLine(data: RunData): readonly Line[] {
  const bugs = triedBugs(data);
  if (data.verdict.valid !== true || bugs.length === 0) return [];
  const rates = bugs.map(({ caught, name, runs }) => `${oneLine(name, 40)} ${caught} of ${runs}`);
  const like = bugs.some(({ isSimulated }) => isSimulated) ? "simulated runs" : "runs";
  // The total comes first, because truncating the line leaves only the highest rates.
  const often = bugs.filter(({ caught, runs }) => 2 * caught >= runs).length;
  const text = `${often} of ${countOf(bugs.length, "planted bug")} detected in at least half of the ${like} like this one: ${rates.join(", ")}`;
  return [{ label: "detection", text, rows: 3, spare: true }];
}

function blockingLines({ verdict }: RunData): readonly Line[] {
  const found = blockingIn(verdict.checkers[BLOCKING_CHECKER]?.details);
  return found === null ? [] : [{ label: "blocked", text: blockingText(found), rows: 2 }];
}

/** One line for all faults that were verified and healed, then one line for each other fault type. */
function faultLines({ history, verdict }: RunData): readonly Line[] {
  const faults = Object.entries(verdict.nemesis);
  if (faults.length === 0) return [{ label: "faults", text: "none" }];
  const windows = faultWindows(history);
  const isOpen = (fault: string): boolean =>
    windows.some((window) => window.fault === fault && window.toNs === null);
  const isFine = ([fault, { healed, planned, verified }]: (typeof faults)[number]): boolean =>
    planned > 0 && planned === verified && healed === verified && !isOpen(fault);
  const fine = faults.filter(isFine).map(([fault, { planned }]) => `${nameOf(fault)} ${planned}`);
  const others = faults.filter((entry) => !isFine(entry));
  const omitted = others.length > MAX_FAULTS ? others.length - MAX_FAULTS : 0;
  const lines: readonly Omit<Line, "label">[] = [
    ...(fine.length === 0
      ? []
      : [{ text: `${fine.join(", ")}: all verified and healed`, rows: 2 }]),
    ...others.slice(0, MAX_FAULTS).map(([fault, counts]) => {
      const { healed, planned, skipped, verified } = counts;
      const isWarning = planned === 0 || verified + skipped < planned || healed < verified;
      const text = `${nameOf(fault)} ${countsText(counts, isOpen(fault))}`;
      return { text, ...(isWarning ? { style: "yellow" as const } : {}) };
    }),
    ...(omitted === 0 ? [] : [{ text: `${countOf(omitted, "more fault type")} in the report` }]),
  ];
  return lines.map((line, at) => ({ label: at === 0 ? "faults" : "", ...line }));
}

function nameOf(fault: string): string {
  return oneLine(fault, 30);
}

function countsText(
  { failed, healed, planned, skipped, verified }: RunData["verdict"]["nemesis"][string],
  isOpen: boolean,
): string {
  if (planned === 0) return "never injected";
  return [
    `${verified} of ${planned} verified`,
    `${healed} healed`,
    ...(skipped > 0 ? [`${skipped} skipped`] : []),
    ...(failed > 0 ? [`${failed} failed`] : []),
    ...(isOpen ? ["still active at the end"] : []),
  ].join(", ");
}

function availabilityText({ verdict }: RunData): string {
  const { invoked, ok } = verdict.ops.total;
  const figures = availabilityFigures(verdict).map(
    ([name, value]) => `${labelText(name)} ${figureText(name, value)}`,
  );
  return [`${shareText(ok, invoked)} ok`, ...figures].join(" · ");
}
