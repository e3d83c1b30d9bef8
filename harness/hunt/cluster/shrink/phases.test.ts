import { expect, test } from "vitest";
import { History } from "../../../core/history/history.ts";
import { withGroups } from "../../../core/plans/client-groups.ts";
import { replayable } from "../../replay/replayable.ts";
import { timelineOfPhases } from "./phases.ts";
import { shrink as shrinkRun } from "./shrink.ts";

const episode = (...faults) => ({ name: faults.join(), steps: faults.map((fault) => ({ fault })) });
/** Only the first episode of each phase ran. */
const PHASES = [["clock"], ["partition"], ["pause", "kill"], ["clock"], ["terminate"]].map(
  (faults, at) => ({
    fromMs: at * 8_000,
    untilMs: (at + 1) * 8_000,
    episodes: [episode(...faults), episode("spare")],
  }),
);
const HEALED = {
  fault: "pause",
  phase: "stop",
  outcome: "healed",
  target: "leader",
  nodes: [],
  description: "",
};
const HISTORY = new History(
  PHASES.flatMap(({ fromMs }, at) => [
    [fromMs + 100, { episode: { number: at + 1, name: "", planned: [at, 0] } }],
    [
      fromMs + 1_100,
      { ...HEALED, failover: { from: "n1", to: "n2", afterMs: at < 2 ? 300 : 900 } },
    ],
  ]).map(([ms, value], index) => ({
    index,
    time: ms * 1e6,
    process: "nemesis",
    type: "info",
    f: "resume",
    value,
  })),
);
const FAULTS = ["clock", "partition", "pause", "kill", "terminate"];
const PLAN = withGroups(
  {
    timeLimitMs: 41_000,
    recoveryMs: 1_000,
    schedule: null,
    phases: PHASES,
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
async function shrink(fails, budgetMs = 400_000, history = HISTORY) {
  let leftMs = budgetMs;
  const shrunk = await shrinkRun({
    timelines: [timelineOfPhases(PLAN, history, 20_000)],
    atMs: 20_000,
    stop: new AbortController().signal,
    leftMs: () => leftMs,
    async run(plan) {
      leftMs -= plan.timeLimitMs + 5_000;
      const group = plan.groups.find((it) => it.workload === "set");
      return group && fails(plan) ? { group } : "passed";
    },
  });
  return { ...shrunk, leftMs };
}

test("ten runs leave one step and one workload, with the failover time of that moment", async () => {
  const { smallest } = await shrink(({ faults }) => faults.includes("kill"), 140_000);
  expect(smallest.plan).toMatchObject({
    timeLimitMs: 9_000,
    concurrency: 3,
    phases: [
      { fromMs: 0, untilMs: 8_000, episodes: [{ unitMs: 300, steps: [{ fault: "kill" }] }] },
    ],
    groups: [{ workload: "set", fromMs: 0, untilMs: 9_000 }],
  });
  expect(smallest.plan.audit).toBeUndefined();
});

test("keeps a fault of the phase before, and another workload, if the failure needs them", async () => {
  const { smallest } = await shrink((it) => it.audit && it.faults.includes("partition"));
  expect(smallest.plan).toMatchObject({
    timeLimitMs: 9_000,
    faults: ["partition"],
    concurrency: 6,
  });
});

test("a history without labels of episodes is shrunk by its plan", async () => {
  const { smallest } = await shrink((it) => it.faults.includes("kill"), 400_000, new History([]));
  expect(smallest.plan.faults).toEqual(["kill"]);
});

test("without a wrong result, as with a stuck node, the first guess is the last episode that ran", async () => {
  const { smallest } = await shrinkRun({
    timelines: [timelineOfPhases(PLAN, HISTORY)],
    stop: new AbortController().signal,
    leftMs: () => 1e6,
    maxRuns: 2,
    run: async () => ({}),
  });
  expect(smallest.plan.phases).toMatchObject([{ episodes: [{ name: "terminate" }] }]);
});

test("a failure that does not repeat has no result, and stays within the budget", async () => {
  const { leftMs, smallest } = await shrink(() => false, 100_000);
  expect(smallest).toBeNull();
  expect(leftMs).toBeGreaterThanOrEqual(0);
});

test("a replay on real nodes keeps the phases instead of the recorded faults", () => {
  const capabilities = Object.fromEntries(FAULTS.map((it) => [it, null]));
  const { plan } = replayable({ plan: PLAN, history: {} }, "local", capabilities);
  expect(plan).toMatchObject({ driver: "local", schedule: null, phases: PHASES });
});

test("a simulated plan runs each of its episodes once, and later if it has slack", () => {
  const { episodes, planOf } = timelineOfPhases({ ...PLAN, driver: "sim" }, HISTORY);
  const [tight, slack] = [1, 3].map((it) => planOf(episodes.slice(1, 3), it).phases);
  expect(tight).toMatchObject([{ fromMs: 0, endsRun: true, episodes: { length: 2 } }]);
  expect(slack).toMatchObject([{ fromMs: 4_000, endsRun: true }]);
});

const faultsOf = ({ phases }) =>
  phases
    .flatMap((it) => it.episodes)
    .flatMap((it) => it.steps)
    .map((it) => it.fault);

test.each([1, 3])(
  "with %i jobs, a failure that needs its exact past is cut after its cause",
  async (jobs) => {
    const plan = { ...PLAN, driver: "sim", noiseSeed: 1 };
    const { isCut, smallest } = await shrinkRun({
      timelines: [timelineOfPhases(plan, HISTORY, 40_000)],
      ...{ atMs: 40_000, isSimulated: true, isQuick: true, jobs },
      stop: new AbortController().signal,
      leftMs: () => 1e6,
      run: async (it) =>
        it.noiseSeed === 1 && faultsOf(it).join().startsWith("clock,partition,pause")
          ? {}
          : "passed",
    });
    expect([isCut, faultsOf(smallest.plan)]).toEqual([true, ["clock", "partition", "pause"]]);
  },
);

test("a simulation finds an early cause alone, and gives its load to the group that failed", async () => {
  const burst = { firstKey: 1, operations: 300, rate: 100 };
  const plan = {
    ...PLAN,
    driver: "sim",
    noiseSeed: 1,
    volleys: { gapMs: 300 },
    groups: PLAN.groups.map((it) => ({ ...it, fromMs: 0, untilMs: 41_000, perVolley: 1 })),
    phases: PHASES.map((it) => ({ ...it, episodes: [{ ...it.episodes[0], burst }] })),
  };
  const { smallest } = await shrinkRun({
    timelines: [timelineOfPhases(plan, HISTORY, 40_000)],
    ...{ atMs: 40_000, failedGroup: 2, isSimulated: true, isQuick: true },
    stop: new AbortController().signal,
    leftMs: () => 1e6,
    run: async (it) => (faultsOf(it).includes("partition") ? {} : "passed"),
  });
  expect(smallest.plan).toMatchObject({
    phases: [{ episodes: [{ name: "partition", burst: { firstKey: 2 } }] }],
    groups: [{ workload: "set", perVolley: 16 }],
  });
});
