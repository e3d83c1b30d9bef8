import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { UsageError } from "../../core/errors.ts";
import { unfinishedRun } from "./cluster-run.ts";
import { huntRuns } from "./hunt-runs.ts";

/** Each run takes 30 s of a fake clock, and its check takes less than the next run. */
async function eventsOf(resultOf, options = {}) {
  const events = [];
  let [nowMs, count] = [0, 0];
  await huntRuns({
    ...{ jobs: 1, keepGoing: false, seedCount: null, timeLimitMs: 95_000, ...options },
    search: { next: () => ({ plan: { seed: ++count }, isFirst: count === 1 }), learn() {} },
    elapsedMs: () => nowMs,
    interrupt: new AbortController().signal,
    onStart: ({ plan }) => events.push(`start ${plan.seed}`),
    onResult: ({ plan }, { summary }) => events.push(`${summary.valid} ${plan.seed}`),
    async runner({ plan: { seed } }, { interrupt, onStopped }) {
      const valid = resultOf(seed);
      await setImmediate().then(setImmediate);
      if (valid instanceof Error) return unfinishedRun(valid);
      nowMs += 30_000;
      const run = {
        summary: { valid },
        observation: { workMs: 25_000 },
        hasProblems: options.hasProblems,
        wasInterrupted: interrupt.aborted,
      };
      onStopped(run.observation);
      return setImmediate(run);
    },
  });
  return events.join(", ");
}

test("checks each run while the next starts, until the budget is spent", async () => {
  expect(await eventsOf(() => true)).toBe("start 1, start 2, true 1, start 3, true 2, true 3");
});

test("a violation ends the next run too, which then does not count", async () => {
  expect(await eventsOf((seed) => seed !== 1)).toBe("start 1, start 2, false 1");
});

test("searches on after UNKNOWN, and after a violation with keepGoing", async () => {
  expect(await eventsOf(() => "unknown")).toContain("unknown 3");
  expect(await eventsOf(() => false, { keepGoing: true })).toContain("false 3");
});

test("stops after three runs that a broken client has spoiled", async () => {
  const events = await eventsOf(() => "unknown", { hasProblems: true, timeLimitMs: 600_000 });
  expect(events).toMatch(/unknown 3$/);
});

test("runs several clusters at once", async () => {
  expect(await eventsOf(() => true, { jobs: 3, seedCount: 3 })).toMatch(
    /^start 1, start 2, start 3, true/,
  );
});

test("a cluster that does not start is an error at first, and later UNKNOWN up to three times", async () => {
  const error = new UsageError("no such program");
  await expect(eventsOf(() => error)).rejects.toThrow(error);
  expect(await eventsOf((seed) => seed === 1 || error)).toMatch(/unknown 3, start 4, unknown 4$/);
});
