import { expect, test } from "vitest";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { ALL_CAPABILITIES } from "../../run/plan/plan.ts";
import { RUN_DEFAULTS } from "../../run/plan/run-defaults.ts";
import { builtInPlan } from "../../run/testing/built-in.ts";
import { CHALLENGES } from "./challenges.ts";
import { gradeLines, gradesOf } from "./grade.ts";

const verdict = {
  ops: { total: { invoked: 200, ok: 190 } },
  messages: { betweenServers: 5_000 },
  checkers: {
    "set-full": { details: { stableLatencyMs: { median: 300, p95: 500, p99: 580, max: 700 } } },
  },
};

test("tutorial: each metric is shown with its limit", () => {
  const { limits } = CHALLENGES.find(({ name }) => name === "3d");
  expect(gradeLines(gradesOf(verdict, limits))).toEqual([
    "    operations that succeeded               95%",
    "  ✓ messages between servers per operation  25  (must be below 30)",
    "  ✓ broadcast latency, median               300 ms  (must be below 400 ms)",
    "    broadcast latency, p95                  500 ms",
    "    broadcast latency, p99                  580 ms",
    "  ✗ broadcast latency, maximum              700 ms  (must be below 600 ms)",
  ]);
});

test("an unmeasured metric fails its limit, and is omitted if it has no limit", () => {
  const bare = { ...verdict, messages: null, checkers: {} };
  expect(gradesOf(bare, {}).map(({ what }) => what)).toEqual(["operations that succeeded"]);
  expect(gradeLines(gradesOf(bare, { messagesPerOperation: 30 }))[1]).toContain("✗");
});

test.each(CHALLENGES)("the settings of challenge $name make a plan", ({ runs }) => {
  for (const settings of runs) {
    const flags = parseRunFlags({ ...RUN_DEFAULTS, bin: "./node", json: false, ...settings });
    const plan = builtInPlan(flags, 1, new Date(0), ALL_CAPABILITIES);
    expect(plan.nodes[0]).toBe("n0");
    expect(plan.timeLimitMs).toBe(1_000 * settings.timeLimit);
  }
});
