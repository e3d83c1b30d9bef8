import { expect, test } from "vitest";
import { changedPrograms, neededRuns, similarText } from "./similar-runs.ts";

test("a plan that failed more rarely gets more similar runs", () => {
  const needed = (failures, runs) => neededRuns({ failureRate: { failures, runs } });
  expect([needed(12, 12), needed(4, 12), needed(1, 12), neededRuns({})]).toEqual([10, 18, 60, 20]);
});

test("only a program that both plans have can have changed", () => {
  const before = { programs: { server: "1", "app.conf": "2", gone: "3" } };
  expect(changedPrograms(before, { programs: { server: "4", "app.conf": "2" } })).toEqual([
    "server",
  ]);
});

test("a run without a result does not count as passed", () => {
  const text = similarText(
    {},
    { runs: 5, passed: 3, failing: {}, reason: "No fault took effect." },
  );
  expect(text).toMatch(
    /^3 of 5 .* failed, and 1 had no result\. .*not measured.*No fault took effect/,
  );
});
