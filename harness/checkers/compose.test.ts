import { expect, test } from "vitest";
import { requireHeap } from "../core/heap.ts";
import { History } from "../core/history/history.ts";
import type { Checker } from "../core/verdicts/checker.ts";
import type { CheckerResult } from "../core/verdicts/verdict.ts";
import { composeCheckers, overall } from "./compose.ts";
import { BUDGET } from "./testing/histories.ts";

const HISTORY = new History([]);
const saying = (name: string, result: CheckerResult): Checker => ({
  name,
  check: async () => result,
});

test("results are keyed by checker name, and the worst result is the verdict", async () => {
  const fine = saying("stats", { valid: true });
  const doubtful = saying("nemesis", { valid: "unknown", reason: "no fault" });
  const bad = saying("linearizable", { valid: false, reason: "stale read" });
  const results = await composeCheckers([fine, bad, doubtful], HISTORY, BUDGET);
  expect(results).toEqual({
    stats: { valid: true },
    linearizable: { valid: false, reason: "stale read" },
    nemesis: { valid: "unknown", reason: "no fault" },
  });
  expect(overall(results)).toBe(false);
  expect(overall(await composeCheckers([fine, doubtful], HISTORY, BUDGET))).toBe("unknown");
  expect(overall(await composeCheckers([fine], HISTORY, BUDGET))).toBe(true);
});

test("a checker that crashes is unknown, with its error, and does not affect the others", async () => {
  const crashing: Checker = {
    name: "cycles",
    check: () => {
      throw new RangeError("out of stack");
    },
  };
  const rejecting: Checker = { name: "sets", check: () => Promise.reject("gone") };
  const results = await composeCheckers(
    [crashing, rejecting, saying("stats", { valid: true })],
    HISTORY,
    BUDGET,
  );
  expect(results).toMatchObject({
    cycles: {
      valid: "unknown",
      reason: "The checker 'cycles' crashed: out of stack",
      details: { stack: expect.stringContaining("compose.test.ts") },
    },
    sets: {
      valid: "unknown",
      reason: "The checker 'sets' crashed: gone",
      details: { stack: null },
    },
    stats: { valid: true },
  });
});

test("checkers run one at a time and receive the history and the budget", async () => {
  const seen: unknown[] = [];
  const slow = (name: string): Checker => ({
    name,
    async check(history, budget) {
      seen.push([name, history, budget]);
      await Promise.resolve();
      seen.push(name);
      return { valid: true };
    },
  });
  await composeCheckers([slow("a"), slow("b")], HISTORY, BUDGET);
  expect(seen).toEqual([["a", HISTORY, BUDGET], "a", ["b", HISTORY, BUDGET], "b"]);
});

test("rejects two checkers with the same name", async () => {
  const same = saying("stats", { valid: true });
  await expect(composeCheckers([same, same], HISTORY, BUDGET)).rejects.toThrow(
    "two checkers are named stats",
  );
});

test("a checker that would not fit into the heap gives unknown, with a hint", async () => {
  const greedy = { name: "greedy", check: async () => requireHeap(2 ** 45, "Sorting") };
  const results = await composeCheckers([greedy], new History([]), { timeoutMs: 1, memoryMb: 1 });
  expect(results.greedy).toEqual({
    valid: "unknown",
    reason: expect.stringMatching(/Sorting needs about \d+ MB.*--max-old-space-size=\d+/),
  });
});
