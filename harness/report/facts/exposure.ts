import { faultCover } from "../../core/fault-cover.ts";
import type { FaultWindow } from "../../core/faults.ts";
import type { Operation } from "../../core/history.ts";
import type { FaultCounts } from "../../core/verdict-document.ts";
import type { RunData } from "../run-data.ts";
import { countOf } from "../text/numbers.ts";
import { oneLine } from "../text/visible.ts";

/** Client activity while one fault type was active. */
export interface FaultExposure {
  readonly fault: string;
  /** Null if the verdict has no counts for this fault. */
  readonly counts: FaultCounts | null;
  readonly requested: boolean;
  readonly windows: readonly FaultWindow[];
  readonly activeNs: number;
  /** The number of operations that overlapped a fault window. */
  readonly operationCount: number;
  /** Operations that completed ok inside a window, by `f`. A response after healing only shows recovery. */
  readonly okByF: ReadonlyMap<string, number>;
}

/** One entry for each fault that the plan, the verdict or the history mentions, in plan order. */
export function faultExposures(
  { plan, verdict, history }: RunData,
  windows: readonly FaultWindow[],
): readonly FaultExposure[] {
  const endNs = history.ops.at(-1)?.time ?? 0;
  const requested = new Set<string>(plan?.faults);
  const counts = new Map(Object.entries(verdict.nemesis));
  const names = new Set([...requested, ...counts.keys(), ...windows.map(({ fault }) => fault)]);
  return [...names].map((fault) => {
    const own = windows.filter((window) => window.fault === fault);
    const isCovered = faultCover(own);
    const overlapping = history.operations.filter(({ completion, invoke }) =>
      isCovered(invoke.time, completion?.time ?? endNs),
    );
    return {
      fault,
      counts: counts.get(fault) ?? null,
      requested: requested.has(fault),
      windows: own,
      activeNs: own.reduce((sum, { fromNs, toNs }) => sum + (toNs ?? endNs) - fromNs, 0),
      operationCount: overlapping.length,
      okByF: okCounts(overlapping, isCovered),
    };
  });
}

/** One sentence for each coverage gap of the run. */
export function gapsOf(data: RunData, exposures: readonly FaultExposure[]): readonly string[] {
  const { verdict } = data;
  const gaps: string[] = [];
  if (exposures.length === 0)
    gaps.push("No faults were injected, so behavior under faults was not tested.");
  for (const [f, { invoked, ok }] of Object.entries(verdict.ops.byF))
    if (invoked > 0 && ok === 0) gaps.push(`No ${oneLine(f, 60)} operation succeeded.`);
  if (verdict.ops.total.invoked === 0) gaps.push("No client operation was recorded.");
  for (const exposure of exposures) gaps.push(...gapsOfFault(exposure, data));
  for (const { fault, why } of data.plan?.leftOutFaults ?? [])
    gaps.push(`${oneLine(fault, 60)}: not used (${oneLine(why, 200)}).`);
  return gaps;
}

function gapsOfFault(exposure: FaultExposure, { verdict }: RunData): readonly string[] {
  const { counts, okByF, windows } = exposure;
  const fault = oneLine(exposure.fault, 60);
  const skipped = counts?.skipped ?? 0;
  const failed = counts?.failed ?? 0;
  if (windows.length === 0 && (counts?.verified ?? 0) === 0)
    return [
      `${fault}: not tested, because no injection was verified (${failed} failed, ${skipped} skipped).`,
    ];
  const gaps: string[] = [];
  if (skipped > 0) gaps.push(`${fault}: ${countOf(skipped, "fault action")} skipped.`);
  if (failed > 0) gaps.push(`${fault}: ${countOf(failed, "fault action")} had no verified effect.`);
  const unhealed = windows.filter(({ toNs }) => toNs === null).length;
  if (unhealed > 0) gaps.push(`${fault}: not healed by the end of the history.`);
  const without = Object.keys(verdict.ops.byF).filter((f) => !okByF.get(f));
  if (without.length > 0) {
    const names = without.map((f) => oneLine(f, 60)).join(", ");
    gaps.push(`${fault}: no ${names} operation succeeded while the fault was active.`);
  }
  return gaps;
}

function okCounts(
  operations: readonly Operation[],
  isCovered: ReturnType<typeof faultCover>,
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { completion } of operations) {
    if (completion?.type !== "ok") continue;
    const { f, time } = completion;
    if (isCovered(time, time)) counts.set(f, (counts.get(f) ?? 0) + 1);
  }
  return counts;
}
