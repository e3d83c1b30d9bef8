import fc from "fast-check";
import type { CasInput, ReadInput, RegisterOutput, WriteInput } from "../models/register.ts";
import type { Operation } from "../operation.ts";

export type RegisterOperation = Operation<ReadInput | WriteInput | CasInput, RegisterOutput>;

interface Draw {
  readonly f: "read" | "write" | "cas";
  /** The linearization point, and how long the operation is open before and after it. */
  readonly point: number;
  readonly before: number;
  readonly after: number;
  readonly a: number;
  readonly b: number;
  readonly returns: boolean;
  /** If false, the output is random. */
  readonly correct: boolean;
  /** Whether a failed cas reports the value that it found. */
  readonly reports: boolean;
}

const draw: fc.Arbitrary<Draw> = fc.record({
  f: fc.constantFrom("read", "read", "write", "cas"),
  point: fc.integer({ min: 0, max: 14 }),
  before: fc.integer({ min: 0, max: 4 }),
  after: fc.integer({ min: 0, max: 4 }),
  a: fc.integer({ min: 0, max: 2 }),
  b: fc.integer({ min: 0, max: 2 }),
  returns: fc.integer({ min: 0, max: 4 }).map((n) => n > 0),
  correct: fc.integer({ min: 0, max: 3 }).map((n) => n > 0),
  reports: fc.boolean(),
});

/**
 * Generates histories of a cas-register that starts at 0. Outputs are mostly correct, so about half of the histories
 * are linearizable. Many times are equal. `unique` gives every write a distinct value.
 */
export function registerHistories({
  unique,
  maxLength,
}: {
  unique: boolean;
  maxLength: number;
}): fc.Arbitrary<readonly RegisterOperation[]> {
  return fc
    .array(draw, { maxLength, size: "max" })
    .map((draws) => simulate(draws, unique))
    .chain((operations) => fc.shuffledSubarray([...operations], { minLength: operations.length }));
}

function simulate(draws: readonly Draw[], unique: boolean): readonly RegisterOperation[] {
  let state = 0;
  let fresh = 0;
  const inOrder = [...draws].sort((left, right) => left.point - right.point);
  return inOrder.map((one, id) => {
    const times = {
      id,
      call: one.point - one.before,
      return: one.returns ? one.point + one.after : null,
    };
    const value = unique ? ++fresh : one.a;
    const takesEffect = one.returns || one.reports;
    if (one.f === "read") {
      return { ...times, input: { f: "read" }, output: one.correct ? state : one.a };
    }
    if (one.f === "write") {
      if (takesEffect) state = value;
      return { ...times, input: { f: "write", value }, output: null };
    }
    const from = one.correct && one.b > 0 ? state : one.b;
    const found = state;
    const swaps = one.correct ? from === state : one.before % 2 === 0;
    if (swaps && takesEffect) state = value;
    const output = swaps || (one.reports ? { observed: found } : false);
    return { ...times, input: { f: "cas", from, to: value }, output };
  });
}
