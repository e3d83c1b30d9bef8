import { expect, test } from "vitest";
import { cachedByCost } from "./cached-by-cost.ts";

test("a result that took 3 s to compute is cached for 30 s", () => {
  let nowMs = 0;
  const made = [];
  const get = cachedByCost(
    (key) => {
      nowMs += 3_000;
      made.push(key);
      return `${key} of ${nowMs}`;
    },
    () => nowMs,
  );
  expect(get("a")).toBe("a of 3000");
  nowMs = 32_999;
  expect(get("a")).toBe("a of 3000");
  expect(get("b")).toBe("b of 35999");
  expect(get("a")).toBe("a of 38999");
  expect(made).toEqual(["a", "b", "a"]);
});
