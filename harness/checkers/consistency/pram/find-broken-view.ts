import type { BaseOrder } from "./base-order.ts";
import { RealTimeViews } from "./real-time-views.ts";
import { type View, viewOf } from "./view.ts";
import { cycleInView, type Step } from "./view-cycle.ts";

/** A session whose reads no order of the writes explains. */
export interface BrokenView {
  readonly base: BaseOrder;
  readonly view: View;
  /** Empty if `view.broken` already describes the violation. */
  readonly cycle: readonly Step[];
}

/** Finds the first session whose reads cannot be explained by an order of writes that extends the base order. */
export function findBrokenView(base: BaseOrder): BrokenView | null {
  const { ops, sessions } = base.history;
  const byTime = new RealTimeViews(base.history, base.columns);
  const seenAt = new Int32Array(ops.length);
  const causeOf = new Int32Array(ops.length);
  for (let session = 0; session < sessions.length; session++) {
    if (byTime.explains(session)) continue;
    const view = viewOf(base, session, seenAt, causeOf);
    if (view.broken !== null) return { base, view, cycle: [] };
    const cycle = cycleInView(base, view);
    if (cycle !== null) return { base, view, cycle };
  }
  return null;
}

/** Whether no order of the writes explains the reads of this session. */
export function isBrokenView(base: BaseOrder, session: number): boolean {
  const { length } = base.history.ops;
  const view = viewOf(base, session, new Int32Array(length), new Int32Array(length));
  return view.broken !== null || cycleInView(base, view) !== null;
}
