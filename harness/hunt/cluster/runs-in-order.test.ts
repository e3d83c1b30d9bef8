import { existsSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { UsageError } from "../../core/errors.ts";
import { unfinishedRun } from "./cluster-run.ts";
import { huntRunsInOrder } from "./runs-in-order.ts";

const SPUN = { ...unfinishedRun(new UsageError("a thread spins")), isSkipped: true };

/** @param turnsOf the turns of the event loop that a seed takes. */
async function hunted({ resultOf = (_) => true, turnsOf = (_) => 1, ...options }) {
  const [events, budget] = [[], new AbortController()];
  let [count, running, mostRunning, turns] = [0, 0, 0, 0];
  await huntRunsInOrder({
    ...{ jobs: 2, keepGoing: false, seedCount: 6, budget: budget.signal, ...options },
    search: {
      next() {
        events.push(`plan ${++count}`);
        return { plan: { seed: count }, isFirst: count === 1 };
      },
      learn: ({ plan }) => events.push(`learn ${plan.seed}`),
      abandon() {},
    },
    elapsedMs: () => 1_000 * turns,
    printStatus: (line) => events.push(line),
    interrupt: new AbortController().signal,
    onStart: ({ plan }) => plan.seed === options.lastSeed && budget.abort(),
    onResult: ({ plan }, { summary, wasInterrupted }) =>
      events.push(`${summary.valid} ${plan.seed}${wasInterrupted ? " cut" : ""}`),
    async runner({ plan: { seed } }, { interrupt }) {
      mostRunning = Math.max(mostRunning, ++running);
      for (let turn = 0; turn < turnsOf(seed); turn++, turns++) await setImmediate();
      running--;
      const valid = resultOf(seed);
      if (typeof valid === "object") return { failures: [], ...valid };
      return {
        summary: { valid },
        failures: [],
        observation: { workMs: 1 },
        wasInterrupted: interrupt.aborted,
      };
    },
  });
  const results = events.filter((it) => !/^(plan|learn)/.test(it)).join(", ");
  return { events, mostRunning, results };
}

test("plans and learns in one order, whichever run is faster", async () => {
  const even = await hunted({});
  expect(even.mostRunning).toBe(2);
  expect(even.events.slice(0, 6).join()).toBe("plan 1,plan 2,plan 3,learn 1,true 1,plan 4");
  for (const turnsOf of [(seed) => 20 - 3 * seed, (seed) => (seed % 2 ? 30 : 1)])
    expect((await hunted({ turnsOf })).events).toEqual(even.events);
});

test("after its first runs, it plans further ahead, unless it has only one job", async () => {
  const eventsOf = async (jobs) => (await hunted({ jobs, seedCount: 12 })).events.join();
  expect(await eventsOf(2)).toContain("true 4,plan 7,plan 8,plan 9,plan 10,plan 11,learn 5");
  expect(await eventsOf(1)).toContain("true 8,plan 9,learn 9");
});

test("reports the lowest failing seed, even if a later one fails sooner", async () => {
  const options = { resultOf: (seed) => seed === 1, turnsOf: (seed) => (seed === 2 ? 30 : 1) };
  expect((await hunted(options)).results).toBe("true 1, false 2");
  expect((await hunted({ ...options, keepGoing: true })).results).toContain("false 6");
});

test("without a number of seeds, a violation does not wait for a slow run, and the plans stay the same", async () => {
  const folder = mkdtempSync(join(tmpdir(), "overtaking-"));
  const failed = { summary: { valid: false }, observation: { workMs: 1 }, folder };
  const resultOf = (seed) => seed !== 3 || failed;
  const options = { seedCount: null, resultOf, turnsOf: (seed) => (seed === 2 ? 30 : 1) };
  expect((await hunted(options)).results).toBe("true 1, false 3");
  expect(existsSync(folder)).toBe(true);
  const { events } = await hunted({ ...options, keepGoing: true, lastSeed: 6 });
  expect(events.slice(5, 12).join()).toBe("plan 4,false 3,learn 2,true 2,plan 5,learn 3,plan 6");
  const slowFirst = { seedCount: null, resultOf: () => false, turnsOf: (seed) => 30 / seed };
  expect((await hunted(slowFirst)).results).toBe("false 1");
});

test("the budget spares the first run, and a failing run that it cut short is repeated", async () => {
  expect((await hunted({ lastSeed: 2 })).results).toBe("true 1");
  const resultOf = (seed) => seed === 1;
  expect((await hunted({ lastSeed: 2, resultOf })).results).toBe("true 1, false 2");
});

test("an unfinished run is named and kept only if it took most of the hunt", async () => {
  const folder = mkdtempSync(join(tmpdir(), "unfinished-"));
  const resultOf = (seed) => seed === 1 || { summary: {}, wasInterrupted: true, folder };
  const resultsAfter = async (...turns) =>
    (await hunted({ jobs: 1, lastSeed: 2, resultOf, turnsOf: (seed) => turns[seed - 1] })).results;
  expect(await resultsAfter(10, 90)).toContain("Seed 2 had not finished after 90 s");
  expect(existsSync(folder)).toBe(true);
  expect(await resultsAfter(100, 90)).toBe("true 1");
  expect(existsSync(folder)).toBe(false);
});

test("goes on after seeds that spin, unless the first three do", async () => {
  const { results } = await hunted({ resultOf: (seed) => seed === 2 || seed === 6 || SPUN });
  expect(results).toBe("unknown 1, true 2, unknown 3, unknown 4, unknown 5, true 6");
  await expect(hunted({ resultOf: () => SPUN })).rejects.toThrow("a thread spins");
});

test("a first cluster that does not start is an error", async () => {
  const resultOf = () => unfinishedRun(new UsageError("no such program"));
  await expect(hunted({ resultOf })).rejects.toThrow("no such program");
});
