import fc from "fast-check";

/** An operation's linearization point, and how long the operation is open before and after that point. */
export interface RandomTimes {
  readonly point: number;
  readonly before: number;
  readonly after: number;
  readonly returns: boolean;
}

/** Uses a small range, so that many times are equal. */
export const randomTimes: fc.Arbitrary<RandomTimes> = fc.record({
  point: fc.integer({ min: 0, max: 14 }),
  before: fc.integer({ min: 0, max: 4 }),
  after: fc.integer({ min: 0, max: 4 }),
  returns: fc.integer({ min: 0, max: 4 }).map((n) => n > 0),
});

export function timesOf({ point, before, after, returns }: RandomTimes) {
  return { call: point - before, return: returns ? point + after : null };
}
