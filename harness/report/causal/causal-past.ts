import type { Trace, TraceEvent } from "../../core/history/trace.ts";

/**
 * The IDs of `targets` and of all events that happened before them, in Lamport's sense ("Time, Clocks, and the Ordering
 * of Events in a Distributed System", 1978). The relation follows the order within each lane and each message from send
 * to receive. No other event can have influenced the targets.
 */
export function causalPast(trace: Trace, targets: Iterable<number>): ReadonlySet<number> {
  const wanted = new Set(targets);
  const past = new Set<number>();
  /** Lanes with an event in the causal past. All earlier events on these lanes are in it too. */
  const lanes = new Set<string>();
  for (const event of trace.events.toReversed()) {
    if (!wanted.has(event.id) && !lanes.has(event.lane)) continue;
    past.add(event.id);
    lanes.add(event.lane);
    if (event.kind === "received" && event.sent !== null) wanted.add(event.sent);
  }
  return past;
}

/**
 * Follows direct causes backward from `targets`, through handlers and messages, to the timer, sync or client invocation
 * that started each chain.
 */
export function directCauses(trace: Trace, targets: Iterable<number>): ReadonlySet<number> {
  const found = new Set(targets);
  for (const event of trace.events.toReversed()) {
    if (!found.has(event.id)) continue;
    for (const cause of causesOf(event)) if (cause !== null) found.add(cause);
  }
  return found;
}

function causesOf(event: TraceEvent): readonly (number | null)[] {
  if (event.kind === "received") return [event.sent];
  if (event.kind === "returned") return [event.cause, event.called];
  return [event.cause];
}
