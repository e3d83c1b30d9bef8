import { expect, test } from "vitest";
import { isIdle } from "./run-summary.ts";

const HEALTHY = {
  availability: { valid: true },
  exceptions: { valid: true },
  nodes: { valid: true },
};

test.each([
  [0, { isIdle: false }, true],
  [9, { isIdle: true }, true],
  [9, { isIdle: false }, false],
  [9, { acknowledged: 0 }, true],
  [9, { acknowledged: 1 }, false],
  [9, undefined, false],
])("an UNKNOWN run with %i successes and the details %o is idle: %s", (ok, details, expected) => {
  const checkers = { ...HEALTHY, log: { valid: "unknown", details } };
  expect(isIdle({ valid: "unknown", checkers, ops: { total: { ok } }, problems: [] })).toBe(
    expected,
  );
});
