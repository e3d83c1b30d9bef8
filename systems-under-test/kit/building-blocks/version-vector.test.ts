import fc from "fast-check";
import { expect, test } from "vitest";
import {
  covers,
  increment,
  mergeVectors,
  type VersionVector,
  versionVectorSchema,
} from "./version-vector.ts";

const vectorOf = (...counts: readonly number[]): VersionVector =>
  Object.fromEntries(
    counts.flatMap((count, i) => (count > 0 ? [[`n${i + 1}`, count] as const] : [])),
  );
const vector = fc
  .array(fc.nat({ max: 3 }), { minLength: 3, maxLength: 3 })
  .map((counts) => vectorOf(...counts));

test("tutorial: version vectors distinguish ordered events from concurrent ones", () => {
  const [a, b, both] = [vectorOf(2, 0, 0), vectorOf(1, 2, 0), vectorOf(2, 2, 1)];
  expect([covers(a, b), covers(b, a)]).toEqual([false, false]);
  expect([covers(both, a), covers(both, b), covers(a, both)]).toEqual([true, true, false]);
  expect(mergeVectors(a, b)).toEqual(vectorOf(2, 2, 0));
});

test("comparison agrees with comparing each node's count", () => {
  fc.assert(
    fc.property(vector, vector, (left, right) => {
      const hasAll = ["n1", "n2", "n3"].every((n) => (left[n] ?? 0) >= (right[n] ?? 0));
      expect(covers(left, right)).toBe(hasAll);
    }),
  );
});

test("a merge is the least vector that covers both", () => {
  fc.assert(
    fc.property(vector, vector, vector, (left, right, bound) => {
      const merged = mergeVectors(left, right);
      expect(covers(merged, left) && covers(merged, right)).toBe(true);
      if (covers(bound, left) && covers(bound, right)) expect(covers(bound, merged)).toBe(true);
    }),
  );
});

test("an event is later than everything that its node knew", () => {
  fc.assert(
    fc.property(vector, (known) => {
      const next = increment(known, "n2");
      expect([covers(next, known), covers(known, next)]).toEqual([true, false]);
    }),
  );
});

test("the schema rejects zeros and fractions", () => {
  expect(versionVectorSchema.safeParse({ n1: 3 }).success).toBe(true);
  for (const bad of [{ n1: 0 }, { n1: 1.5 }, { n1: "3" }, [3]])
    expect(versionVectorSchema.safeParse(bad).success).toBe(false);
});
