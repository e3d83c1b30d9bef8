import { expect, test } from "vitest";
import type { ScheduledFault } from "../core/faults/schedule.ts";
import type { Plan } from "../core/plans/plan.ts";
import { normalizePlan } from "./normalize-schedule.ts";

const planOf = (faults: readonly ScheduledFault[]): Plan =>
  ({
    nodes: ["n1", "n2", "n3"],
    concurrency: 2,
    faults: [],
    schedule: {
      operations: [1, 0, 2].map((thread) => ({
        atMs: 10 - thread,
        thread,
        f: "read",
        value: null,
      })),
      faults,
    },
  }) as unknown as Plan;
const kill = (startAtMs: number, stopAtMs: number, ...nodes: string[]): ScheduledFault => ({
  fault: "kill",
  startAtMs,
  stopAtMs,
  value: { nodes },
});

test("tutorial: impossible operations and faults are removed", () => {
  const { schedule, faults } = normalizePlan(
    planOf([kill(5, 9, "n2", "n7"), kill(1, 2, "n8"), kill(4, 4, "n1")]),
  );
  expect(schedule?.operations.map(({ thread }) => thread)).toEqual([1, 0]);
  expect(schedule?.faults).toEqual([kill(5, 9, "n2")]);
  expect(faults).toEqual(["kill"]);
});

test("faults of the same type do not overlap", () => {
  const { schedule } = normalizePlan(
    planOf([kill(1, 5, "n1"), kill(3, 8, "n2"), kill(2, 4, "n3")]),
  );
  expect(schedule?.faults).toEqual([kill(1, 5, "n1"), kill(5, 8, "n2")]);
});

test("partitions keep only links between existing nodes", () => {
  const cut = { ...kill(1, 2), fault: "partition" as const };
  const { schedule } = normalizePlan(
    planOf([{ ...cut, value: { grudge: { n1: ["n2", "n5"], n5: ["n1"] } } }]),
  );
  expect(schedule?.faults[0]?.value).toEqual({ grudge: { n1: ["n2"] } });
});

test("permanent damage from all faults is limited to a minority, unless it is unbounded", () => {
  const harm = (at: number, node: string): ScheduledFault => ({
    fault: "corruption",
    startAtMs: at,
    stopAtMs: at + 1,
    value: { nodes: [node], seeds: { [node]: at } },
  });
  const plan = planOf([harm(1, "n1"), harm(2, "n2"), harm(3, "n1")]);
  expect(normalizePlan(plan).schedule?.faults).toEqual([harm(1, "n1"), harm(3, "n1")]);
  const unbounded = { ...plan, unboundedDamage: true };
  expect(normalizePlan(unbounded).schedule?.faults).toEqual(plan.schedule?.faults);
});
