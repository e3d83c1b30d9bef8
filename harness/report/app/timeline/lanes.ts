import { partitionPoint } from "../../../core/values/binary-search.ts";
import { type OperationTable, OUTCOME_NAMES } from "../../page/operation-table.ts";

export const LANE_MODES = ["process", "node", "key"] as const;
export type LaneMode = (typeof LANE_MODES)[number];

/** Operations that do not overlap in time, so that they can share one line. */
export interface Track {
  /** Rows of the operation table, in invocation order. */
  readonly rows: Uint32Array;
  /** Prefix counts of failed and of indeterminate operations. Each is one longer than `rows`. */
  readonly failed: Uint32Array;
  readonly indeterminate: Uint32Array;
}

export interface Lane {
  readonly label: string;
  readonly tracks: readonly Track[];
}

export interface Lanes {
  readonly lanes: readonly Lane[];
  /** The number of omitted lanes. Lanes with the fewest operations are omitted first. */
  readonly cutCount: number;
}

const MAX_LANES = 120;
/** Concurrent operations beyond this number are drawn on top of each other. */
const MAX_TRACKS = 12;
const LINEAR_SCAN_ROWS = 4;
const FAIL = OUTCOME_NAMES.indexOf("fail");

/** Groups operations by worker, node or key. A worker gets a new process ID after an indeterminate operation. */
export function lanesOf(table: OperationTable, mode: LaneMode, concurrency: number): Lanes {
  const groups = new Map<number, number[]>();
  for (let row = 0; row < table.count; row++) {
    const group = groupOf(table, mode, concurrency, row);
    const known = groups.get(group);
    if (known) known.push(row);
    else groups.set(group, [row]);
  }
  const bySize = [...groups].sort(([, left], [, right]) => right.length - left.length);
  const kept = bySize.slice(0, MAX_LANES).map(([group, rows]) => ({
    label: labelOf(table, mode, group, rows),
    order: group,
    tracks: tracksOf(table, rows),
  }));
  kept.sort((left, right) =>
    mode === "process"
      ? left.order - right.order
      : left.label.localeCompare(right.label, "en", { numeric: true }),
  );
  return { lanes: kept, cutCount: groups.size - kept.length };
}

function groupOf(table: OperationTable, mode: LaneMode, concurrency: number, row: number): number {
  if (mode === "node") return table.node[row] ?? 0;
  if (mode === "key") return table.key[row] ?? 0;
  const process = table.process[row] ?? 0;
  return concurrency > 0 ? process % concurrency : process;
}

function labelOf(
  { names, process }: OperationTable,
  mode: LaneMode,
  group: number,
  rows: readonly number[],
): string {
  if (mode === "node") return names.node[group] || "no node";
  if (mode === "key") return names.key[group] || "no key";
  const last = process[rows.at(-1) ?? 0] ?? group;
  return last === group ? `p${group}` : `p${group} … p${last}`;
}

function tracksOf({ startUs, endUs, outcome }: OperationTable, rows: readonly number[]): Track[] {
  const tracks: { rows: number[]; endUs: number }[] = [];
  for (const row of rows) {
    const start = startUs[row] ?? 0;
    let track = tracks.find((each) => each.endUs <= start);
    if (!track && tracks.length < MAX_TRACKS) {
      track = { rows: [], endUs: 0 };
      tracks.push(track);
    }
    track ??= tracks.reduce((least, each) => (each.endUs < least.endUs ? each : least));
    track.rows.push(row);
    track.endUs = Math.max(track.endUs, endUs[row] ?? 0);
  }
  return tracks.map((track) => ({
    rows: Uint32Array.from(track.rows),
    failed: countsBefore(track.rows, (row) => outcome[row] === FAIL),
    indeterminate: countsBefore(track.rows, (row) => (outcome[row] ?? 0) > FAIL),
  }));
}

/** Prefix counts: element `i` is the number of matching rows before `i`, and the last is the total. */
export function countsBefore(
  rows: ArrayLike<number>,
  isCounted: (row: number) => boolean,
): Uint32Array {
  const counts = new Uint32Array(rows.length + 1);
  for (let at = 0; at < rows.length; at++)
    counts[at + 1] = (counts[at] ?? 0) + (isCounted(rows[at] ?? 0) ? 1 : 0);
  return counts;
}

/** The first index in `rows`, from `low` on, whose operation starts at or after `timeUs`. */
export function firstFrom(
  startUs: Float64Array,
  rows: Uint32Array,
  timeUs: number,
  low = 0,
): number {
  let from = low;
  // Sequential callers usually find the result near `low`, so scan a few rows before bisecting.
  for (const near = Math.min(rows.length, low + LINEAR_SCAN_ROWS); from < near; from++)
    if ((startUs[rows[from] ?? 0] ?? 0) >= timeUs) return from;
  return partitionPoint(from, rows.length, (at) => (startUs[rows[at] ?? 0] ?? 0) < timeUs);
}
