import { expect, test } from "vitest";
import { RestingFaults } from "./resting-faults.ts";

test.each([
  { unhealed: [], blamed: "disk-slow" },
  { unhealed: ["power-loss"], blamed: "power-loss" },
])("the rarest fault rests, but no delay is blamed for a failed restart: $blamed", (it) => {
  const resting = new RestingFaults();
  const faults = ["power-loss", "disk-slow", "power-loss"].map((fault) => ({ fault }));
  resting.learn({ faults, stuckAfter: ["disk-slow", "power-loss"], unhealed: it.unhealed });
  expect(resting.names).toEqual([it.blamed]);
});

test("on one simulated node, a power loss rests for two runs each time", () => {
  const resting = new RestingFaults();
  const rests = [true, false, false, true, false, false].map((isStuck) => {
    const stuckAfter = isStuck ? ["maintenance", "power-loss"] : [];
    resting.learn({ faults: [], stuckAfter, unhealed: [] }, true);
    return resting.names.join();
  });
  expect(rests).toEqual(["power-loss", "power-loss", "", "power-loss", "power-loss", ""]);
});
