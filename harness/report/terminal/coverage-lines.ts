import { displayFaultName } from "../../core/faults/fault-types.ts";
import { faultWindows } from "../../core/faults/faults.ts";
import { countOf, countText, shareText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { BLOCKING_CHECKER, blockingIn } from "../../core/verdicts/blocking.ts";
import {
  availabilityByType,
  availabilityFigures,
  didNotRecover,
  indeterminateCount,
  okShareText,
  type TypeAvailability,
} from "../facts/availability-stats.ts";
import { rolesText } from "../facts/node-groups.ts";
import { triedBugs } from "../facts/tried-bugs.ts";
import { unsyncedText } from "../facts/unsynced-nodes.ts";
import type { RunData } from "../run-data.ts";
import { blockingText } from "../text/blocking.ts";
import { figureText, labelText } from "../text/labels.ts";
import type { Line } from "../text/terminal-line.ts";

const MAX_FAULTS = 4;

/** Summary lines on test coverage (faults and operations) and availability. */
export function effortLines(data: RunData): readonly Line[] {
  const { total } = data.verdict.ops;
  const indeterminate = indeterminateCount(total);
  const counts = `${countText(total.ok)} ok, ${countText(total.fail)} failed, ${countText(indeterminate)} indeterminate (${shareText(indeterminate, total.invoked)})`;
  const roles = rolesText(data.plan);
  return [
    ...(roles === null ? [] : [{ label: "nodes", text: roles, rows: 2, spare: true }]),
    ...faultLines(data),
    ...ioSiteLines(data),
    ...unsyncedLines(data),
    { label: "operations", text: `${countText(total.invoked)}: ${counts}` },
    { label: "availability", text: availabilityText(data) },
    ...byTypeLines(data),
    ...blockingLines(data),
    ...detectionLine(data),
  ];
}

/** For a valid run, how many planted bugs similar runs detect, if that was measured. The report lists each. */
function detectionLine(data: RunData): readonly Line[] {
  const bugs = triedBugs(data);
  if (data.verdict.valid !== true || bugs.length === 0) return [];
  const like = bugs.some(({ isSimulated }) => isSimulated) ? "simulated runs" : "runs";
  const often = bugs.filter(({ caught, runs }) => 2 * caught >= runs).length;
  const text = `${often} of ${countOf(bugs.length, "planted bug")} detected in at least half of the ${like} like this one`;
  return [{ label: "detection", text, rows: 2, spare: true }];
}

function ioSiteLines({ plan, verdict: { ioSites } }: RunData): readonly Line[] {
  // A stepper always records them.
  if (ioSites === undefined || (plan?.stepper && !plan.ioSites)) return [];
  const crashed = ioSites.filter(({ crashes }) => crashes > 0).length;
  const names = ioSites
    .toSorted((a, b) => b.crashes - a.crashes || b.calls.running - a.calls.running)
    .map(({ call, file }) => `${call} ${file}`);
  const text = `${names.length} in verdict.json, ${crashed} with a crash: ${names.join(", ")}`;
  return [
    {
      label: "I/O sites",
      text: names.length === 0 ? "no sync or rename" : text,
      rows: 2,
      spare: true,
    },
  ];
}

function unsyncedLines(data: RunData): readonly Line[] {
  const text = unsyncedText(data);
  return text === null ? [] : [{ label: "no syncs", text, rows: 3 }];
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
  const droppedNothing = (fault: string): boolean =>
    verdict.notTested?.some((it) => it.fault === fault && it.kind === "no-traffic-dropped") ??
    false;
  const isFine = ([fault, { healed, planned, verified }]: (typeof faults)[number]): boolean =>
    planned > 0 &&
    planned === verified &&
    healed === verified &&
    !isOpen(fault) &&
    !droppedNothing(fault);
  const fine = faults.filter(isFine).map(([fault, { planned }]) => `${nameOf(fault)} ${planned}`);
  const others = faults.filter((entry) => !isFine(entry));
  const omitted = others.length > MAX_FAULTS ? others.length - MAX_FAULTS : 0;
  const outcome = didNotRecover(verdict)
    ? "verified, but the system did not recover"
    : "all verified and healed";
  const lines: readonly Omit<Line, "label">[] = [
    ...(fine.length === 0 ? [] : [{ text: `${fine.join(", ")}: ${outcome}`, rows: 2 }]),
    ...others.slice(0, MAX_FAULTS).map(([fault, counts]) => {
      const { healed, planned, skipped, verified } = counts;
      const isWarning = planned === 0 || verified + skipped < planned || healed < verified;
      const text = `${nameOf(fault)} ${countsText(counts, isOpen(fault))}${droppedNothing(fault) ? ", dropped no traffic" : ""}`;
      return { text, ...(isWarning ? { style: "yellow" as const } : {}) };
    }),
    ...(omitted === 0 ? [] : [{ text: `${countOf(omitted, "more fault type")} in the report` }]),
  ];
  return lines.map((line, at) => ({ label: at === 0 ? "faults" : "", ...line }));
}

function nameOf(fault: string): string {
  return oneLine(displayFaultName(fault), 30);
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
  // The next lines give the recovery time of each type.
  const count = availabilityByType(verdict).length < 2 ? undefined : 1;
  const figures = availabilityFigures(verdict)
    .slice(0, count)
    .map(([name, value]) => `${labelText(name)} ${figureText(name, value)}`);
  return [`${okShareText(verdict)} ok`, ...figures].join(" · ");
}

/** Outage and recovery for each operation type, if there are several. */
function byTypeLines({ verdict }: RunData): readonly Line[] {
  const types = availabilityByType(verdict);
  if (types.length < 2) return [];
  const lineOf = (
    label: string,
    figure: (it: TypeAvailability) => string | null,
  ): readonly Line[] => {
    const parts = types.flatMap((it) => {
      const text = figure(it);
      return text === null ? [] : [`${oneLine(it.type, 30)} ${text}`];
    });
    return parts.length === 0
      ? []
      : [{ label: "", text: `${label}: ${parts.join(", ")}`, rows: 2, spare: true }];
  };
  return [
    ...lineOf("longest outage", ({ outage }) => outage),
    ...lineOf("slowest recovery", ({ recovery }) => recovery),
  ];
}
