import { faultCover, okDuring } from "../../core/faults/fault-cover.ts";
import type { FaultWindow } from "../../core/faults/faults.ts";
import type { FaultCounts } from "../../core/verdicts/verdict-document.ts";
import type { RunData } from "../run-data.ts";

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
  const { columns, endNs } = history;
  const requested = new Set<string>(plan?.faults);
  const counts = new Map(Object.entries(verdict.nemesis));
  const names = new Set([...requested, ...counts.keys(), ...windows.map(({ fault }) => fault)]);
  return [...names].map((fault) => {
    const own = windows.filter((window) => window.fault === fault);
    const isCovered = faultCover(own);
    let operationCount = 0;
    for (let row = 0; row < columns.count; row++) {
      const toNs = columns.outcome(row) === "open" ? endNs : columns.endNs(row);
      if (isCovered(columns.startNs(row), toNs)) operationCount++;
    }
    return {
      fault,
      counts: counts.get(fault) ?? null,
      requested: requested.has(fault),
      windows: own,
      activeNs: own.reduce((sum, { fromNs, toNs }) => sum + (toNs ?? endNs) - fromNs, 0),
      operationCount,
      okByF: okDuring(history, own),
    };
  });
}
