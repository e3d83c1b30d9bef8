import { UsageError } from "../core/errors.ts";
import type { TimeNs } from "../core/ids.ts";
import { durationNs } from "./arguments.ts";
import type { Context, Generator, Next } from "./generator.ts";
import { type Slots, updateSlots } from "./soonest.ts";

/**
 * Gives each generator a time window in turn, and starts over after the last window. A generator keeps its state
 * between its windows, and one that is done leaves its window empty. Done when all are done. Operations start inside
 * their window but may complete outside it. The first window opens when the generator is first polled or, if it runs
 * alongside other generators, no later than their first operation.
 */
export function cycleTimes(
  windows: readonly (readonly [durationMs: number, g: Generator])[],
): Generator {
  const durations = windows.map(([durationMs]) => durationNs("cycleTimes", durationMs));
  if (durations.includes(0))
    throw new UsageError("cycleTimes: a window has zero length", { hint: "Remove that window." });
  const ends = durations.map((_, index) => sum(durations.slice(0, index + 1)));
  const rotation = { ends, period: sum(durations) };
  return rotating(
    rotation,
    null,
    windows.map(([, g]) => g),
  );
}

interface Rotation {
  /** The end of each window, relative to the start of the period. */
  readonly ends: readonly TimeNs[];
  readonly period: TimeNs;
}

/** `start` is null until the caller has kept the result of a poll. */
function rotating(rotation: Rotation, start: TimeNs | null, slots: Slots): Generator {
  const self: Generator = {
    next(context) {
      if (start !== null) return nextInWindows(rotation, start, slots, context);
      const started = rotating(rotation, context.time, slots);
      const next = started.next(context);
      // The caller discards an offer that is not due yet, which would also discard the start time.
      const isLater = next.kind === "op" && next.op.time > context.time;
      return isLater ? { kind: "pending", rest: started } : next;
    },
    update(context, event) {
      const updated = updateSlots(slots, context, event);
      return updated === slots ? self : rotating(rotation, start, updated);
    },
  };
  return self;
}

function nextInWindows(rotation: Rotation, start: TimeNs, slots: Slots, context: Context): Next {
  const left = [...slots];
  let time = context.time;
  // Check each window once, then the current window again. Later polls find any operations beyond that.
  for (let ahead = 0; ahead <= slots.length; ahead++) {
    if (left.every((g) => g === null)) return { kind: "done" };
    const { index, end } = windowAt(rotation, start, time);
    const next: Next = left[index]?.next(context.at(time)) ?? { kind: "done" };
    if (next.kind === "done") left[index] = null;
    if (next.kind === "pending") {
      // Do not keep state that came from polling at a future time.
      if (ahead === 0) left[index] = next.rest;
      break;
    }
    if (next.kind === "op" && next.op.time < end)
      return {
        kind: "op",
        op: next.op,
        rest: rotating(rotation, start, left.with(index, next.rest)),
      };
    time = end;
  }
  return { kind: "pending", rest: rotating(rotation, start, left) };
}

function windowAt({ ends, period }: Rotation, start: TimeNs, time: TimeNs) {
  const offset = (time - start) % period;
  const index = ends.findIndex((end) => offset < end);
  return { index, end: time - offset + (ends[index] ?? period) };
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
