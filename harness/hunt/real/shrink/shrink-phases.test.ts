import { expect, test } from "vitest";
import { withGroups } from "../../../core/plans/client-groups.ts";
import { replayable } from "../../replay/replayable.ts";
import { shrinkPhases } from "./shrink-phases.ts";

const CHAINS = [["clock"], ["partition"], ["pause", "kill"], [], ["terminate"]].map(
  (faults, at) => ({
    fromMs: at * 8_000,
    untilMs: (at + 1) * 8_000,
    steps: faults.map((fault) => ({ fault })),
  }),
);
const FAULTS = ["clock", "partition", "pause", "kill", "terminate"];
const PLAN = withGroups(
  {
    timeLimitMs: 41_000,
    recoveryMs: 1_000,
    schedule: null,
    chains: CHAINS,
    faults: FAULTS,
    audit: {},
  },
  [
    { workload: "write-once", fromMs: 0, untilMs: 41_000, isAudited: true },
    { workload: "register", fromMs: 0, untilMs: 8_000 },
    { workload: "set", fromMs: 16_000, untilMs: 24_000 },
  ].map((it, firstKey) => ({ ...it, firstKey, concurrency: 3 })),
);

/** The violation is at 20 s, in the set. Runs take their time limit and 5 s. */
async function shrink(fails, budgetMs = 400_000) {
  let leftMs = budgetMs;
  const shrunk = await shrinkPhases(PLAN, {
    momentsMs: [20_000],
    stop: new AbortController().signal,
    leftMs: () => leftMs,
    async run(plan) {
      leftMs -= plan.timeLimitMs + 5_000;
      const group = plan.groups.find((it) => it.workload === "set");
      return group && fails(plan) ? { momentsMs: [], group } : "passed";
    },
  });
  return { ...shrunk, leftMs };
}

test("keeps one phase, one workload and one fault, and measures the rate in ten runs", async () => {
  const { end, runs, smallest } = await shrink(({ faults }) => faults.includes("kill"));
  expect([end, runs, smallest.failures, smallest.runs]).toEqual(["complete", 10, 6, 6]);
  expect(smallest.plan).toMatchObject({
    timeLimitMs: 9_000,
    concurrency: 3,
    chains: [{ fromMs: 0, untilMs: 8_000, steps: [{ fault: "kill" }] }],
    groups: [{ workload: "set", fromMs: 0, untilMs: 9_000 }],
  });
  expect(smallest.plan.audit).toBeUndefined();
});

test("keeps a fault of the phase before, and another workload, if the failure needs them", async () => {
  const { smallest } = await shrink((it) => it.audit && it.faults.includes("partition"));
  expect(smallest.plan).toMatchObject({
    timeLimitMs: 25_000,
    faults: ["partition"],
    concurrency: 6,
  });
});

test("a failure that does not repeat has no result, and stays within the budget", async () => {
  const { leftMs, smallest } = await shrink(() => false, 100_000);
  expect(smallest).toBeNull();
  expect(leftMs).toBeGreaterThanOrEqual(0);
});

test("a replay on real nodes keeps the chains instead of the recorded faults", () => {
  const capabilities = Object.fromEntries(FAULTS.map((it) => [it, null]));
  const { plan } = replayable({ plan: PLAN, history: {} }, "local", capabilities);
  expect(plan).toMatchObject({ driver: "local", schedule: null, chains: CHAINS });
});
