import fc from "fast-check";
import { expect, test } from "vitest";
import { PersistentList } from "./persistent-list.ts";

test("behaves like an array that is copied on each change", () => {
  const lengths = fc.constantFrom(1, 2, 31, 32, 33, 1_023, 1_024, 1_025, 40_000);
  const changes = fc.array(fc.tuple(fc.nat(), fc.oneof(fc.nat(), fc.constant(null))));
  fc.assert(
    fc.property(lengths, changes, (length, given) => {
      let list = PersistentList.of(length, (index) => -index);
      let array = Array.from({ length }, (_, index) => -index);
      for (const [place, value] of given) {
        const index = place % length;
        const earlier = list;
        const before = list.at(index);
        list = list.with(index, value);
        array = array.with(index, value);
        expect(earlier.at(index)).toBe(before);
      }
      expect(Array.from({ length }, (_, index) => list.at(index))).toEqual(array);
    }),
    { numRuns: 50 },
  );
});
