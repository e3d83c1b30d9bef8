import type { History } from "../history/history.ts";
import type { TimeNs } from "../ids.ts";
import { partitionPoint } from "../values/binary-search.ts";
import type { FaultWindow } from "./faults.ts";

type Period = Pick<FaultWindow, "fromNs" | "toNs">;

/**
 * Returns a function that tests whether any fault was active during a closed time interval. Each query takes
 * logarithmic time, because an hour-long run has thousands of faults and millions of operations.
 */
export function faultCover(windows: readonly Period[]): (fromNs: TimeNs, toNs: TimeNs) => boolean {
  const stretches = merged(windows);
  let place = 0;
  const endsBefore = (at: number, timeNs: TimeNs) => (stretches[at] as Interval).toNs < timeNs;
  const search = (timeNs: TimeNs) =>
    partitionPoint(0, stretches.length, (at) => endsBefore(at, timeNs));
  return (fromNs, toNs) => {
    // Successive queries are usually close in time, so they have the same next window.
    const isTooEarly = place < stretches.length && endsBefore(place, fromNs);
    if (isTooEarly || (place > 0 && !endsBefore(place - 1, fromNs))) place = search(fromNs);
    const next = stretches[place];
    return next !== undefined && next.fromNs <= toNs;
  };
}

/**
 * Counts the operations that succeeded within the windows, by `f`. An operation that was invoked during a fault but
 * completed after the heal does not count, because it only shows that the system recovers.
 */
export function okDuring(
  { columns, lines }: History,
  windows: readonly FaultWindow[],
): ReadonlyMap<string, number> {
  if (windows.length === 0) return new Map();
  const isCovered = faultCover(windows);
  const counts = lines.fNames.map(() => 0);
  const seen: number[] = [];
  for (let row = 0; row < columns.count; row++) {
    if (columns.outcome(row) !== "ok") continue;
    const time = columns.endNs(row);
    if (!isCovered(time, time)) continue;
    const f = lines.fCode(columns.invoke(row));
    if (counts[f] === 0) seen.push(f);
    counts[f] = (counts[f] as number) + 1;
  }
  return new Map(seen.map((f) => [lines.fNames[f] as string, counts[f] as number]));
}

interface Interval {
  readonly fromNs: TimeNs;
  toNs: TimeNs;
}

/** Merges overlapping windows, in time order. */
function merged(windows: readonly Period[]): readonly Interval[] {
  const stretches: Interval[] = [];
  for (const { fromNs, toNs } of windows.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const endNs = toNs ?? Number.POSITIVE_INFINITY;
    const last = stretches.at(-1);
    if (last && fromNs <= last.toNs) last.toNs = Math.max(last.toNs, endNs);
    else stretches.push({ fromNs, toNs: endNs });
  }
  return stretches;
}
