import type { TraceEvent } from "../../core/history/trace.ts";

/** A node's state between two events. */
export interface LaneState {
  readonly process: "unknown" | "running" | "paused" | "down";
  /** Null until the node reports a role. */
  readonly role: string | null;
  readonly leader: boolean;
  readonly term: number | null;
}

/** The state before the node's first state or lifecycle event. */
export const UNKNOWN_STATE: LaneState = {
  process: "unknown",
  role: null,
  leader: false,
  term: null,
};

/** The node's state after `event`, which must be on that node's lane. */
export function stateAfter(state: LaneState, event: TraceEvent): LaneState {
  switch (event.kind) {
    case "state": {
      const { role, leader, term } = event;
      return { process: "running", role, leader, term };
    }
    case "started":
      return { ...UNKNOWN_STATE, process: "running" };
    case "ended":
      return { ...UNKNOWN_STATE, process: "down" };
    case "paused":
      return { ...state, process: "paused" };
    case "resumed":
      return { ...state, process: "running" };
    default:
      return state;
  }
}
