import type { Trace, TraceEvent } from "../../core/history/trace.ts";
import { type LaneState, stateAfter, UNKNOWN_STATE } from "./lane-states.ts";

/** An interval in which a node's state did not change. */
export interface NodeSegment {
  readonly state: LaneState;
  /** Null if the segment starts before the trace. */
  readonly from: TraceEvent | null;
  /** Null if the segment continues to the end of the trace. */
  readonly to: TraceEvent | null;
}

/** Splits a node's lane into contiguous segments wherever its process state, role or term changes. */
export function nodeSegments({ events }: Trace, node: string): readonly NodeSegment[] {
  const segments: NodeSegment[] = [];
  let state = UNKNOWN_STATE;
  let from: TraceEvent | null = null;
  for (const event of events) {
    if (event.lane !== node) continue;
    const next = stateAfter(state, event);
    if (sameState(next, state)) continue;
    segments.push({ state, from, to: event });
    [state, from] = [next, event];
  }
  return [...segments, { state, from, to: null }];
}

function sameState(left: LaneState, right: LaneState): boolean {
  return (
    left.process === right.process &&
    left.role === right.role &&
    left.leader === right.leader &&
    left.term === right.term
  );
}
