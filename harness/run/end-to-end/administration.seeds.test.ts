import { expect, test } from "vitest";
import { parseHuntFlags } from "../../cli/hunt/hunt-flags.ts";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { UsageError } from "../../core/errors.ts";
import type { Schedule } from "../../core/faults/schedule.ts";
import { huntPlans } from "../../hunt/independent-seeds/hunt-plan.ts";
import { scheduleOf } from "../../hunt/replay/schedule-of.ts";
import { SIM_CAPABILITIES } from "../../simulator/cluster/sim-node-faults.ts";
import { RUN_DEFAULTS } from "../plan/run-defaults.ts";
import { ADMIN_FAULTS, outcomesOf } from "../testing/admin-operations.ts";
import { builtInPlan, simulateBuiltIn } from "../testing/built-in.ts";

function plansOf(nemesis: string) {
  const flags = parseHuntFlags({
    system: "raft-kv",
    nemesis,
    json: false,
    shrink: false,
    seed: 1,
    seeds: 50,
    jobs: 1,
    timeLimit: undefined,
    shrinkTime: 1,
    shrinkRuns: 1,
    keepGoing: false,
    everyBug: false,
    everyConfiguration: false,
  });
  return huntPlans(flags, new Date(0));
}

const SEEDS = process.env.FAULTLINE_NIGHTLY ? 50 : 15;

test("swarm runs with membership changes and leadership transfers are all valid", async () => {
  const planFor = plansOf(`${ADMIN_FAULTS},partition,kill`);
  const counts = new Map<string, number>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const run = await simulateBuiltIn(planFor(seed));
    expect(run.verdict.valid, `seed ${seed}: ${run.verdict.reason}`).toBe(true);
    for (const fault of ADMIN_FAULTS.split(","))
      for (const outcome of outcomesOf(run.history, fault))
        counts.set(`${fault} ${outcome}`, (counts.get(`${fault} ${outcome}`) ?? 0) + 1);
  }
  expect(counts.get("membership installed")).toBeGreaterThan(SEEDS);
  expect(counts.get("hand-over installed")).toBeGreaterThan(SEEDS);
  expect([...counts.keys()].filter((each) => each.endsWith("failed"))).toEqual([]);
});

test("a schedule repeats the same admin operations in the same order", async () => {
  const plan = { ...plansOf(ADMIN_FAULTS)(3), timeLimitMs: 4_000 };
  const { history } = await simulateBuiltIn(plan);
  const schedule = scheduleOf(history, plan);
  const again = await simulateBuiltIn({ ...plan, schedule });
  const operationsOf = (of: string, { faults }: Schedule) =>
    faults.flatMap(({ fault, value }) => (fault === of ? [value] : []));
  expect(schedule.faults.length).toBeGreaterThan(3);
  for (const fault of ADMIN_FAULTS.split(","))
    expect(operationsOf(fault, scheduleOf(again.history, plan))).toEqual(
      operationsOf(fault, schedule),
    );
});

test("`all` includes admin operations if the system supports them, and otherwise does not mention them", () => {
  const flags = (more: object) =>
    parseRunFlags({ ...RUN_DEFAULTS, json: false, nemesis: "all", ...more });
  const raft = builtInPlan(flags({ system: "raft-kv" }), 1, new Date(0), SIM_CAPABILITIES);
  expect(raft.faults).toEqual(expect.arrayContaining(ADMIN_FAULTS.split(",")));
  const binary = builtInPlan(flags({ bin: "./node.py" }), 1, new Date(0), SIM_CAPABILITIES);
  const mentioned = [...binary.faults, ...binary.leftOutFaults.map(({ fault }) => fault)];
  expect(mentioned).not.toContain("membership");
  const byName = flags({ bin: "./node.py", nemesis: "hand-over" });
  expect(() => builtInPlan(byName, 1, new Date(0), SIM_CAPABILITIES)).toThrow(UsageError);
});
