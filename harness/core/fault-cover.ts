import { partitionPoint } from "./binary-search.ts";
import type { FaultWindow } from "./faults.ts";
import type { TimeNs } from "./ids.ts";

/**
 * Returns a function that tests whether any fault was active during a closed time interval. Each query takes
 * logarithmic time, because an hour-long run has thousands of faults and millions of operations.
 */
export function faultCover(
  windows: readonly FaultWindow[],
): (fromNs: TimeNs, toNs: TimeNs) => boolean {
  const stretches = merged(windows);
  return (fromNs, toNs) => {
    const endsBefore = (at: number): boolean => (stretches[at] as Interval).toNs < fromNs;
    const next = stretches[partitionPoint(0, stretches.length, endsBefore)];
    return next !== undefined && next.fromNs <= toNs;
  };
}

interface Interval {
  readonly fromNs: TimeNs;
  toNs: TimeNs;
}

/** Merges overlapping windows, in time order. */
function merged(windows: readonly FaultWindow[]): readonly Interval[] {
  const stretches: Interval[] = [];
  for (const { fromNs, toNs } of windows.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const endNs = toNs ?? Number.POSITIVE_INFINITY;
    const last = stretches.at(-1);
    if (last && fromNs <= last.toNs) last.toNs = Math.max(last.toNs, endNs);
    else stretches.push({ fromNs, toNs: endNs });
  }
  return stretches;
}
