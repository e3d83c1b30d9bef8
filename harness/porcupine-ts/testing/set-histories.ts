import fc from "fast-check";
import type { ElementInput, SetOutput } from "../models/set.ts";
import type { Operation } from "../operation.ts";
import { type RandomTimes, randomTimes, timesOf } from "./random-times.ts";

export type SetOperation = Operation<ElementInput, SetOutput>;

/** Whether adds and removes report if the element was present. */
export type Reporting = "always" | "never" | "sometimes";

interface Draw {
  readonly f: "add" | "remove" | "contains";
  readonly times: RandomTimes;
  readonly happens: boolean;
  readonly correct: boolean;
  readonly reports: boolean;
}

const draw: fc.Arbitrary<Draw> = fc.record({
  f: fc.constantFrom("add", "remove", "contains"),
  times: randomTimes,
  happens: fc.boolean(),
  correct: fc.integer({ min: 0, max: 5 }).map((n) => n > 0),
  reports: fc.boolean(),
});

/** Generates histories of one set element. Outputs are mostly correct, so about half of them are linearizable. */
export function elementHistories({
  reporting,
  maxLength,
}: {
  reporting: Reporting;
  maxLength: number;
}): fc.Arbitrary<readonly SetOperation[]> {
  return fc
    .array(draw, { maxLength, size: "max" })
    .map((draws) => simulate(draws, reporting))
    .chain((operations) => fc.shuffledSubarray([...operations], { minLength: operations.length }));
}

function simulate(draws: readonly Draw[], reporting: Reporting): readonly SetOperation[] {
  let isThere = false;
  const inOrder = [...draws].sort((left, right) => left.times.point - right.times.point);
  return inOrder.map(({ f, times, happens, correct, reports }, id) => {
    const found = isThere === correct;
    if (f !== "contains" && (times.returns || happens)) isThere = f === "add";
    const answer = f === "add" ? !found : found;
    const isReported =
      f === "contains" || (reporting === "sometimes" ? reports : reporting === "always");
    return { id, ...timesOf(times), input: { f, value: 1 }, output: isReported ? answer : null };
  });
}
