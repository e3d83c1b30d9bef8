import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { linearScale, niceTicks, secondsTexts } from "./scale.ts";

describe("scales", () => {
  it("maps values to positions", () => {
    const x = linearScale(10, 20, 100, 300);
    expect([10, 15, 20].map(x)).toEqual([100, 200, 300]);
  });

  it("handles a zero-length axis", () => {
    expect(linearScale(5, 5, 0, 100)(5)).toBe(0);
  });

  it("chooses round ticks", () => {
    expect(niceTicks(0, 20, 10)).toEqual([0, 2, 4, 6, 8, 10, 12, 14, 16, 18, 20]);
    expect(niceTicks(8.9, 11.3, 5)).toEqual([9, 9.5, 10, 10.5, 11]);
  });

  it("formats times with as many decimals as needed", () => {
    expect(secondsTexts([0, 2, 4])).toEqual(["0 s", "2 s", "4 s"]);
    expect(secondsTexts([0.1 + 0.2, 0.35])).toEqual(["0.30 s", "0.35 s"]);
    expect(secondsTexts([0.9])).toEqual(["0.9 s"]);
    expect(secondsTexts([1.000001])).toEqual(["1.000001 s"]);
  });

  it("limits the number of ticks", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 1e9 }),
        fc.integer({ min: 0, max: 1e9 }),
        (from, length) => {
          const ticks = niceTicks(from, from + length, 10);
          expect(ticks.length).toBeLessThanOrEqual(12);
          for (const tick of ticks) expect(tick).toBeGreaterThanOrEqual(from);
        },
      ),
    );
  });
});
