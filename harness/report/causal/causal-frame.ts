import type { Trace, TraceEvent } from "../../core/history/trace.ts";

const LEFT = 88;
const RIGHT_MARGIN = 72;
const STEP = 26;
const TOP = 8;
const FAULT_ROW = 20;
const CLIENT_ROW = 34;
const NODE_ROW = 62;

/** The layout of a Lamport diagram. */
export interface CausalFrame {
  readonly width: number;
  readonly left: number;
  readonly right: number;
  /** Below the faults, above the first lane. */
  readonly top: number;
  readonly bottom: number;
  readonly faults: readonly string[];
  readonly clients: readonly string[];
  readonly nodes: readonly string[];
  /** The vertical center of a lane, or null if the lane is not in the diagram. */
  y(lane: string): number | null;
  /** An event's x position. Events that are too old to draw are placed at the left edge. */
  x(event: TraceEvent): number;
  /** Whether the event is too old to draw. */
  isBefore(event: TraceEvent): boolean;
  faultY(fault: string): number;
  /** One event per column, from left to right. */
  readonly columns: readonly TraceEvent[];
}

/**
 * Lays out the newest `maxColumns` events. The axis shows order, not duration, because microsecond bursts and
 * multi-second pauses do not fit on one scale. Syncs and state changes share the previous event's column.
 */
export function causalFrame(trace: Trace, maxColumns: number): CausalFrame {
  const { events, nodes } = trace;
  const isNode = new Set(nodes);
  const all = events.filter(({ kind }) => kind !== "synced" && kind !== "state");
  const columns = all.slice(-maxColumns);
  const firstId = columns.length < all.length ? (columns[0]?.id ?? 0) : 0;
  const placed = placeEvents(events, new Set(columns.map(({ id }) => id)));
  const calls = events.filter(({ kind, id }) => kind === "called" && id >= firstId);
  const clients = [...new Set(calls.map(({ lane }) => lane))];
  const faults = [...new Set(events.flatMap((e) => (e.kind === "fault" ? [e.fault] : [])))];
  const top = TOP + faults.length * FAULT_ROW;
  const middles = [
    ...clients.map((lane, i) => [lane, top + (i + 0.5) * CLIENT_ROW] as const),
    ...nodes.map(
      (lane, i) => [lane, top + clients.length * CLIENT_ROW + (i + 0.5) * NODE_ROW] as const,
    ),
  ];
  const rows = new Map(middles);
  const right = LEFT + (columns.length + 1) * STEP;
  return {
    width: right + RIGHT_MARGIN,
    left: LEFT,
    right,
    top,
    columns,
    bottom: top + clients.length * CLIENT_ROW + nodes.length * NODE_ROW,
    faults,
    clients,
    nodes: [...isNode],
    y: (lane) => rows.get(lane) ?? null,
    x: ({ id }) => LEFT + (placed.get(id) ?? 0) * STEP,
    isBefore: ({ id }) => id < firstId,
    faultY: (fault) => TOP + faults.indexOf(fault) * FAULT_ROW,
  };
}

/** Maps each event to its column, starting at 1. Column 0 is the left edge. */
function placeEvents(
  events: readonly TraceEvent[],
  columns: ReadonlySet<number>,
): ReadonlyMap<number, number> {
  const placed = new Map<number, number>();
  let column = 0;
  for (const { id } of events) {
    if (columns.has(id)) column++;
    placed.set(id, column);
  }
  return placed;
}
