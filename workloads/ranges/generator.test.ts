import { expect, test } from "vitest";
import { rangeOp } from "./generator.ts";

test.each([1, 16])(
  "%i emptied ranges become empty again and again, although some operations fail",
  (emptiedRanges) => {
    const stored = new Set();
    const sizes = Array.from({ length: 2_000 }, (_, n) => {
      const { f, key } = rangeOp({ seed: 1, load: { emptiedRanges } }, n);
      if (n % 7 !== 0 && f !== "read") stored[f === "write" ? "add" : "delete"](key);
      return stored.size;
    });
    expect(Math.max(...sizes)).toBeGreaterThan(2 * emptiedRanges);
    expect(sizes.filter((it, at) => it === 0 && sizes[at - 1] > 0).length).toBeGreaterThan(2);
  },
);

test("ranges that stay empty are only read after their deletes", () => {
  const load = { emptiedRanges: 2, staysEmpty: true };
  const ops = Array.from({ length: 500 }, (_, n) => rangeOp({ seed: 1, load }, n));
  const written = ops.flatMap(({ f, key }) => (f === "write" ? key : []));
  const late = ops.slice(100).filter(({ key }) => written.includes(key));
  expect(new Set(late.map(({ f }) => f))).toEqual(new Set(["read"]));
});
