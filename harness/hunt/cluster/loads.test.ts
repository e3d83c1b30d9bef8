import { expect, test } from "vitest";
import { register, rows } from "../../../workloads/registry.ts";
import { random } from "../../core/random.ts";
import { Choices } from "./choices.ts";
import { nextTableScale, phaseLoad, steadyLoads } from "./loads.ts";

test("rows runs throughout on large tables, and in phases on tables down to empty ones", () => {
  const choices = new Choices({}, random(1, "loads"));
  const at = {
    choices,
    workloads: [register, rows],
    nodeCount: 3,
    scale: 1,
    tableScale: 1,
    rate: 200,
    shapes: [],
  };
  const sizesOf = (draw) =>
    Array.from({ length: 400 }, draw)
      .flat()
      .flatMap((it) => it.load?.rowCount ?? []);
  const lasting = sizesOf(() => steadyLoads(at, register));
  expect(lasting).toHaveLength(400);
  expect(Math.max(...lasting)).toBe(100_000);
  expect(Math.min(...sizesOf(() => phaseLoad(at, "no fault", false)))).toBe(0);
  const plan = { groups: [{}, { load: { rowCount: 50_000 } }] };
  const slow = { ...at, tableScale: nextTableScale(1, plan, { preloadMs: 20_000 }) };
  expect(Math.max(...sizesOf(() => steadyLoads(slow, register)))).toBe(25_000);
  expect(nextTableScale(slow.tableScale, plan, { preloadMs: 1_000 })).toBe(0.5);
});
