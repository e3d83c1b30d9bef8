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
