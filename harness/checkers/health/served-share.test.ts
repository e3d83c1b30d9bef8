import { expect, test } from "vitest";
import { BUDGET, historyOf } from "../testing/histories.ts";
import { servedShare } from "./served-share.ts";

const history = historyOf([
  { atMs: 0, f: "read", endMs: 1 },
  { atMs: 2, f: "read", endMs: 3 },
  { atMs: 4, f: "read", endMs: 5, type: "fail" },
  { atMs: 6, f: "read", endMs: null },
]);

test("tutorial: half of the operations succeeded", async () => {
  expect(await servedShare(0.5).check(history, BUDGET)).toMatchObject({ valid: true });
  expect(await servedShare(1).check(history, BUDGET)).toMatchObject({
    valid: false,
    reason: "2 of 4 operations succeeded, but all of them must succeed.",
    findings: [{ ops: [4, 5] }],
  });
  expect(await servedShare(0.6).check(history, BUDGET)).toMatchObject({ valid: false });
  expect(await servedShare(0).check(historyOf([]), BUDGET)).toMatchObject({ valid: "unknown" });
});
