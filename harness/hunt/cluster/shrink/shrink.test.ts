import { expect, test } from "vitest";
import { History } from "../../../core/history/history.ts";
import { random } from "../../../core/random.ts";
import {
  faultsIn,
  longestHealMs,
  timelineOfSchedule,
  withFaults,
  withLeaderTargets,
  withoutIdleTime,
} from "./schedule.ts";
import { shrink as shrinkRun } from "./shrink.ts";
import { firstMomentMs } from "./timeline.ts";

const BASE = {
  nodes: ["n1", "n2", "n3"],
  keyCount: 8,
  concurrency: 12,
  timeLimitMs: 30_000,
  recoveryMs: 2_000,
};
/** Twelve faults, two seconds apart. Each has an id, which survives changes to its times. */
const FAULTS = Array.from({ length: 12 }, (_, id) => ({
  fault: id % 2 === 0 ? "kill" : "pause",
  startAtMs: 2_000 * id + 1_000,
  stopAtMs: 2_000 * id + 2_000,
  value: { target: "one", id },
}));
const ORIGINAL = withFaults(BASE, FAULTS);
const idsIn = (plan) => faultsIn(plan).map(({ value }) => value.id);
const needing =
  (ids, rate = 1) =>
  (plan) =>
    ids.every((id) => idsIn(plan).includes(id)) ? rate : 0;

/** Shrinks with a fake runner, on a fake clock. `rateOf` gives the probability that a plan fails, or "unknown". */
async function shrink(rateOf, { budgetMs = 300_000, seed = 1, ...more } = {}) {
  const stream = random(seed, "flaky");
  const controller = new AbortController();
  const tried = [];
  let nowMs = 0;
  const shrunk = await shrinkRun({
    timelines: (more.originals ?? [ORIGINAL]).map((it) => timelineOfSchedule(it, 0)),
    usesKeys: true,
    atMs: FAULTS[more.lastId ?? 7].stopAtMs + 100,
    stop: controller.signal,
    leftMs: () => budgetMs - nowMs,
    async run(plan) {
      tried.push(plan);
      nowMs += plan.timeLimitMs + 1_000;
      if (tried.length === more.interruptAt) controller.abort();
      const rate = rateOf(plan);
      if (rate === "unknown") {
        nowMs += 40_000;
        if (nowMs > budgetMs) controller.abort();
        return "unknown";
      }
      if (stream.below(100) >= 100 * rate) return "passed";
      return {};
    },
    ...more,
  });
  return { ...shrunk, nowMs, tried };
}

test("removes the faults, time, keys and clients that a violation does not need", async () => {
  const needs = (plan) => (plan.keyCount >= 2 ? needing([6, 7])(plan) : 0);
  const { end, nowMs, original, smallest } = await shrink(needs);
  expect(idsIn(smallest.plan)).toEqual([6, 7]);
  expect(smallest).toMatchObject({ runs: 6, failures: 6 });
  expect(smallest.plan).toMatchObject({ keyCount: 2, concurrency: 3, timeLimitMs: 7_000 });
  expect([original.failures, end, nowMs <= 300_000]).toEqual([0, "complete", true]);
});

test("the fault that a finding points to is tried alone first, and the original is never replayed", async () => {
  const { original, smallest, tried } = await shrink(needing([4]), { lastId: 4 });
  expect([idsIn(tried[0]), idsIn(smallest.plan), original.runs]).toEqual([[4], [4], 0]);
});

test("a single fault is accepted although it fails far less often than the original", async () => {
  const outcomes = [1, 0, 1];
  const rateOf = (plan) =>
    idsIn(plan).length === 1 ? (outcomes.shift() ?? 0) : needing([7])(plan);
  expect(idsIn((await shrink(rateOf)).smallest.plan)).toEqual([7]);
});

/** Four kills of a task queue's worker, of which the findings name none. */
const FOUR_KILLS = {
  originals: [
    withFaults(
      BASE,
      FAULTS.filter(({ value }) => [0, 2, 4, 6].includes(value.id)),
    ),
  ],
  atMs: undefined,
};

test("if few runs fit in the budget, a single fault that failed once is preferred to the original", async () => {
  const outcomes = [0, 1];
  const rateOf = (plan) =>
    idsIn(plan).length === 1 ? (outcomes.shift() ?? 0) : needing([0, 2, 4, 6])(plan);
  const { original, smallest } = await shrink(rateOf, { ...FOUR_KILLS, budgetMs: 120_000 });
  expect([original.failures, idsIn(smallest.plan), smallest.failures]).toEqual([0, [6], 1]);
});

test("a single fault whose run is unknown is held longer", async () => {
  const isLong = ({ startAtMs, stopAtMs }) => stopAtMs - startAtMs > 5_000;
  const rateOf = (plan) =>
    faultsIn(plan).length > 1
      ? needing([0, 2, 4, 6])(plan)
      : faultsIn(plan).some(isLong)
        ? 1
        : "unknown";
  const { smallest } = await shrink(rateOf, FOUR_KILLS);
  expect([idsIn(smallest.plan), smallest.failures > 1]).toEqual([[6], true]);
});

test("unknown runs are left out of the failure rate, and leave the search incomplete", async () => {
  const outcomes = [1, "unknown", 1];
  const rateOf = (plan) =>
    plan.keyCount < 8 ? "unknown" : (outcomes.shift() ?? needing([7])(plan));
  const { end, smallest } = await shrink(rateOf, { budgetMs: 3_000_000 });
  expect([idsIn(smallest.plan), smallest.plan.keyCount, end]).toEqual([[7], 8, "unknown"]);
  expect(smallest.failures).toBe(smallest.runs);
  const never = await shrink(() => "unknown", { budgetMs: 3_000_000 });
  expect(never).toMatchObject({ smallest: null, original: { runs: 0, unknowns: 3 } });
});

test("a final check that sometimes fails without faults does not take the last fault away", async () => {
  const outcomes = [1, 1, 1, 0];
  const rateOf = (plan) => (idsIn(plan).length === 0 ? outcomes.shift() : 1);
  const { smallest, withoutFaults } = await shrink(rateOf, FOUR_KILLS);
  expect([idsIn(smallest.plan), withoutFaults.failures, withoutFaults.runs]).toEqual([[6], 3, 4]);
  expect(idsIn((await shrink(() => 1, FOUR_KILLS)).smallest.plan)).toEqual([]);
});

test("findings point to the first fault that they name, or to their last operation before the final reads", () => {
  const record = (phase, outcome) => ({
    fault: "kill",
    phase,
    outcome,
    target: "one",
    nodes: [],
    description: "",
  });
  const lines = [
    [900, { process: 0, type: "invoke", f: "add", value: 1 }],
    [5_100, { f: "kill", value: record("start", "installed") }],
    [6_000, { f: "restart", value: null }],
    [6_700, { f: "restart", value: record("stop", "healed") }],
    [9_100, { f: "kill", value: record("start", "installed") }],
    [30_000, { f: "final-phase", value: { note: "final-phase" } }],
    [30_001, { process: 1, type: "invoke", f: "read", value: null }],
  ];
  const history = new History(
    lines.map(([ms, op], index) => ({
      index,
      time: ms * 1e6,
      process: "nemesis",
      type: "info",
      ...op,
    })),
  );
  const findings = [[0, 1, 4, 6], [1, 6], [0, 6], [6]].map((ops) => ({ anomaly: "lost", ops }));
  expect(findings.map((it) => firstMomentMs([it], history))).toEqual([
    5_100,
    5_100,
    900,
    undefined,
  ]);
  expect(firstMomentMs(findings, history)).toBe(900);
  expect(longestHealMs(history)).toBe(700);
});

test("finds faults that are far from the violation, and keeps the time that a bug needs", async () => {
  const needs = (plan) => (faultsIn(plan)[0]?.startAtMs >= 3_000 ? needing([2, 9])(plan) : 0);
  const first = (plan) =>
    idsIn(plan).length === 12 ? 1 : idsIn(plan).includes(0) ? needing([2, 9])(plan) : needs(plan);
  const { smallest } = await shrink(first, { budgetMs: 3_000_000, lastId: 9 });
  expect(idsIn(smallest.plan)).toEqual([2, 9]);
  expect(smallest.plan.timeLimitMs).toBeLessThan(15_000);
  expect(needs(smallest.plan)).toBe(1);
});

test("with flaky runs, the result is small and rarely one that fails only by luck", async () => {
  // Fault 7 alone is enough now and then, which should not pass for a reproduction.
  const rateOf = (plan) => needing([6, 7], 0.8)(plan) || needing([7], 0.15)(plan);
  const results = [];
  for (let seed = 0; seed < 40; seed++) results.push(await shrink(rateOf, { seed }));
  const count = (is) => results.filter(({ smallest }) => is(smallest.plan)).length;
  expect(count((plan) => rateOf(plan) === 0.8)).toBeGreaterThanOrEqual(35);
  expect(count((plan) => idsIn(plan).length <= 3)).toBeGreaterThanOrEqual(34);
  expect(results.filter(({ nowMs }) => nowMs > 300_000)).toEqual([]);
});

test("faults that overlap or touch are one episode, whose steps are removed too", async () => {
  const stops = { 5: 13_500, 6: 15_000 };
  const plan = withFaults(
    BASE,
    FAULTS.map((it, id) => ({ ...it, stopAtMs: stops[id] ?? it.stopAtMs })),
  );
  const { smallest, tried } = await shrink(needing([5, 7]), { originals: [plan] });
  expect(idsIn(tried[0])).toEqual([5, 6, 7]);
  expect(idsIn(smallest.plan)).toEqual([5, 7]);
});

test("a violation that needs no fault loses all of them", async () => {
  const { smallest } = await shrink(() => 1);
  expect(smallest.plan).toMatchObject({ faults: [], timeLimitMs: 4_000 });
});

test("gives up on a violation that does not repeat, after trying each way to replay it", async () => {
  const other = withFaults(BASE, FAULTS.slice(1));
  const originals = [ORIGINAL, other];
  const { smallest, tried } = await shrink(() => 0, { originals });
  expect(smallest).toBeNull();
  expect(tried).toEqual(expect.arrayContaining(originals));
  const second = await shrink((plan) => (idsIn(plan).length === 11 ? 1 : 0), { originals });
  expect(second.original.plan).toEqual(other);
});

test("an interrupt keeps the smallest plan so far, and ignores the run that it cut short", async () => {
  const { end, runs, smallest } = await shrink(needing([6, 7]), { interruptAt: 4 });
  expect([idsIn(smallest.plan), smallest.runs, runs, end]).toEqual([[6, 7], 2, 3, "budget"]);
  expect((await shrink(needing([6, 7]), { maxRuns: 3 })).tried).toHaveLength(3);
});

test("removing idle time keeps durations, overlaps and the recovery period", () => {
  const at = (fault, startAtMs, stopAtMs) => ({ ...FAULTS[0], fault, startAtMs, stopAtMs });
  const faults = [
    at("kill", 9_000, 13_000),
    at("pause", 10_000, 10_500),
    at("kill", 20_000, 20_100),
  ];
  const plan = withoutIdleTime(withFaults(BASE, faults), 1_000);
  expect(faultsIn(plan)).toEqual([
    at("kill", 1_000, 5_000),
    at("pause", 2_000, 2_500),
    at("kill", 6_000, 6_100),
  ]);
  expect(plan.timeLimitMs).toBe(8_100);
  const slowHeal = withoutIdleTime(withFaults(BASE, faults), 1_000, 3_000);
  expect(faultsIn(slowHeal).at(-1)).toEqual(at("kill", 9_000, 9_100));
});

test("a fault that hit the leader is aimed at the leader again", () => {
  const faults = [0, 2].map((id) => ({ ...FAULTS[id], value: { nodes: ["n2"] } }));
  const record = (target) => ({
    fault: "kill",
    phase: "start",
    outcome: "installed",
    target,
    nodes: ["n2"],
    description: "",
    effect: { nodes: ["n2"] },
  });
  const history = new History(
    ["one", "leader"].map((target, index) => ({
      index,
      time: index,
      process: "nemesis",
      type: "info",
      f: "kill",
      value: record(target),
    })),
  );
  const plan = withLeaderTargets(withFaults(BASE, faults), { history, plan: { schedule: null } });
  expect(faultsIn(plan).map(({ value }) => value)).toEqual([
    { nodes: ["n2"] },
    { target: "leader" },
  ]);
});

test("a fault that is aimed again keeps its options", () => {
  const effect = { disturbances: { n2: { kind: "disk-error", call: "write" } } };
  const requested = { target: "leader", options: { call: "write" } };
  const record = {
    fault: "disk-error",
    phase: "start",
    outcome: "installed",
    target: "leader",
    nodes: ["n2"],
    description: "",
    effect,
  };
  const line = { process: "nemesis", type: "info", f: "start-disk-error" };
  const history = new History(
    [requested, record].map((value, index) => ({ ...line, index, time: index, value })),
  );
  const exact = withFaults(BASE, [{ ...FAULTS[0], fault: "disk-error", value: effect }]);
  const plan = withLeaderTargets(exact, { history, plan: { schedule: null } });
  expect(faultsIn(plan).map(({ value }) => value)).toEqual([requested]);
});

test("a simulated candidate is retried with other noise, and the whole run is not repeated", async () => {
  const needs = (plan) => (plan.noiseSeed % 3 === 1 ? needing([6, 7])(plan) : 0);
  const originals = [{ ...ORIGINAL, noiseSeed: 0 }];
  const options = { originals, isSimulated: true, budgetMs: 3_000_000 };
  const { smallest, tried } = await shrink(needs, options);
  expect(idsIn(smallest.plan)).toEqual([6, 7]);
  expect(smallest.runs).toBeGreaterThanOrEqual(12);
  expect(tried.filter((it) => idsIn(it).length === FAULTS.length)).toEqual([]);
});
