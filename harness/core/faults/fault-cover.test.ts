import fc from "fast-check";
import { expect, it } from "vitest";
import { faultCover } from "./fault-cover.ts";

it("tutorial: whether a fault was active between two times", () => {
  const isCovered = faultCover([
    { fromNs: 10, toNs: 20 },
    { fromNs: 40, toNs: null },
  ]);
  expect(isCovered(15, 15)).toBe(true);
  expect(isCovered(20, 30)).toBe(true);
  expect(isCovered(21, 39)).toBe(false);
  expect(isCovered(1e9, 1e9)).toBe(true);
});

it("agrees with a linear scan of the windows", () => {
  const time = fc.nat({ max: 40 });
  const window = fc
    .tuple(time, fc.option(time))
    .map(([fromNs, length]) => ({ fromNs, toNs: length === null ? null : fromNs + length }));
  fc.assert(
    fc.property(fc.array(window, { maxLength: 6 }), time, time, (windows, fromNs, length) => {
      const toNs = fromNs + length;
      const expected = windows.some(
        (each) => each.fromNs <= toNs && (each.toNs === null || each.toNs >= fromNs),
      );
      expect(faultCover(windows)(fromNs, toNs)).toBe(expected);
    }),
  );
});
