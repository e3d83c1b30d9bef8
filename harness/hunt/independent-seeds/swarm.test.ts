import fc from "fast-check";
import { expect, test } from "vitest";
import { DEFAULT_TRANSACTION_SHAPE, planSchema } from "../../core/plans/plan.ts";
import { BASE_PLAN } from "../testing/base-plan.ts";
import { swarmPlan } from "./swarm.ts";

const plan = (seed: number) => swarmPlan(BASE_PLAN, seed, () => BASE_PLAN.settings);
const seeds = Array.from({ length: 400 }, (_, seed) => seed);

test("tutorial: the seed alone determines everything that the flags leave open", () => {
  const drawn = plan(7);
  expect(drawn).toEqual(plan(7));
  expect(drawn).toMatchObject({ system: "raft-kv", settings: { "heartbeat-ms": "40" }, seed: 7 });
  expect(drawn.nodes).not.toEqual([]);
  expect(drawn.livenessMs).toBeGreaterThan(0);
});

test("every plan can be serialized and parsed again", () => {
  fc.assert(
    fc.property(fc.maxSafeNat(), (seed) => {
      const drawn = plan(seed);
      expect(planSchema.parse(JSON.parse(JSON.stringify(drawn)))).toEqual(drawn);
      expect(drawn.concurrency % drawn.nodes.length).toBe(0);
      expect(drawn.faults.length).toBeGreaterThan(0);
      for (const fault of drawn.faults) expect(BASE_PLAN.faults).toContain(fault);
    }),
  );
});

test("each fault type is omitted in about half of the runs, and sometimes runs alone or with all others", () => {
  const sets = seeds.map((seed) => plan(seed).faults);
  for (const fault of BASE_PLAN.faults) {
    const runs = sets.filter((faults) => faults.includes(fault)).length;
    expect(runs).toBeGreaterThan(160);
    expect(runs).toBeLessThan(240);
    expect(sets.some((faults) => faults.length === 1 && faults[0] === fault)).toBe(true);
  }
  expect(sets.some((faults) => faults.length === BASE_PLAN.faults.length)).toBe(true);
});

test("every cluster size occurs, as do lossless and lossy networks", () => {
  const plans = seeds.map(plan);
  expect([...new Set(plans.map(({ nodes }) => nodes.length))].sort()).toEqual([3, 5, 7]);
  expect(plans.some(({ lossPpm, latency }) => lossPpm === 0 && latency.kind === "none")).toBe(true);
  expect(plans.some(({ lossPpm }) => lossPpm > 0)).toBe(true);
});

test("transaction lengths and key lifetimes vary, and half of the runs keep the base shape", () => {
  const shapes = seeds.map((seed) => plan(seed).transactions);
  const isDefault = (shape: (typeof shapes)[number]): boolean =>
    JSON.stringify(shape) === JSON.stringify(DEFAULT_TRANSACTION_SHAPE);
  expect(shapes.filter(isDefault).length).toBeGreaterThan(150);
  expect(new Set(shapes.map((shape) => shape?.maxLength))).toEqual(new Set([2, 4, 8]));
  expect(new Set(shapes.map((shape) => shape?.maxWritesPerKey))).toEqual(new Set([4, 16, 64]));
  expect(new Set(shapes.map((shape) => shape?.keyDistribution)).size).toBe(2);
});

test("a hunt without faults generates none", () => {
  expect(swarmPlan({ ...BASE_PLAN, faults: [] }, 3, () => ({})).faults).toEqual([]);
});

test("some runs target only leaders, and clients retry only if the base plan allows it", () => {
  const plans = seeds.map(plan);
  const atLeaders = plans.flatMap(({ faultTargets }) => faultTargets ?? []);
  expect(atLeaders.length).toBeGreaterThan(80);
  expect(atLeaders.length).toBeLessThan(190);
  const targets = new Set(atLeaders.flatMap((each) => Object.values(each).flat()));
  expect(targets).toEqual(new Set(["leader"]));
  expect(plans.every(({ requestCopies }) => requestCopies === 1)).toBe(true);
  const patient = seeds.map((seed) =>
    swarmPlan({ ...BASE_PLAN, requestCopies: 8 }, seed, () => ({})),
  );
  expect(new Set(patient.map(({ requestCopies }) => requestCopies))).toEqual(new Set([1, 8]));
});
