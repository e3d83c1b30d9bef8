import fc from "fast-check";
import type { QueueInput, QueueOutput } from "../models/fifo-queue.ts";
import type { Operation } from "../operation.ts";
import { type RandomTimes, randomTimes, timesOf } from "./random-times.ts";

export type QueueOperation = Operation<QueueInput, QueueOutput>;

interface Draw {
  readonly f: "enqueue" | "dequeue";
  readonly times: RandomTimes;
  readonly value: number;
  /** In lossy histories, the number of elements lost just before this operation. */
  readonly losses: number;
  /** Whether the operation takes effect if it never returns. */
  readonly happens: boolean;
  /** If false, a dequeue returns `made`. */
  readonly correct: boolean;
  readonly made: number | null;
  /** Whether a dequeue that never returns names its element in `of`. */
  readonly reports: boolean;
}

const draw: fc.Arbitrary<Draw> = fc.record({
  f: fc.constantFrom("enqueue", "dequeue"),
  times: randomTimes,
  value: fc.integer({ min: 1, max: 3 }),
  losses: fc.integer({ min: 0, max: 2 }),
  happens: fc.boolean(),
  correct: fc.integer({ min: 0, max: 3 }).map((n) => n > 0),
  made: fc.option(fc.integer({ min: 1, max: 4 }), { freq: 2 }),
  reports: fc.boolean(),
});

/** `equal`: values can repeat. `lossy`: values are distinct, and some are lost. */
export type Flavor = "different" | "equal" | "lossy";

/** Generates queue histories with mostly correct outputs, so that many of them are linearizable. */
export function queueHistories(
  flavor: Flavor,
  maxLength: number,
): fc.Arbitrary<readonly QueueOperation[]> {
  return fc
    .array(draw, { maxLength, size: "max" })
    .map((draws) => simulate(draws, flavor))
    .chain((operations) => fc.shuffledSubarray([...operations], { minLength: operations.length }));
}

function simulate(draws: readonly Draw[], flavor: Flavor): readonly QueueOperation[] {
  const queue: number[] = [];
  let fresh = 0;
  const inOrder = [...draws].sort((left, right) => left.times.point - right.times.point);
  return inOrder.map(({ f, times, value: drawn, losses, happens, correct, made, reports }, id) => {
    const base = { id, ...timesOf(times) };
    const takesEffect = times.returns || happens;
    if (f === "enqueue") {
      const value = flavor === "equal" ? drawn : ++fresh;
      if (takesEffect) queue.push(value);
      return { ...base, input: { f, value }, output: null };
    }
    if (flavor === "lossy") queue.splice(0, losses);
    const front = queue[0] ?? null;
    if (takesEffect) queue.shift();
    const output = correct ? (takesEffect ? front : null) : made;
    const wanted = correct ? front : made;
    const namesElement = !times.returns && reports && wanted !== null;
    return { ...base, input: { f, ...(namesElement && { of: wanted }) }, output };
  });
}
