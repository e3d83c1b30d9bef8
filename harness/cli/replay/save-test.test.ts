import { expect, test } from "vitest";
import { assertCanSaveTest, needsShrinking } from "./save-test.ts";

const flags = { on: "sim", run: "results/latest", saveTest: "new.test.ts" };

test.each([
  ["docker", {}, "it ran on real nodes (docker)"],
  ["sim", { on: "local" }, "does not work with --on local"],
  ["sim", { saveTest: "test" }, "expected a JavaScript or TypeScript file"],
  ["sim", { saveTest: "vitest.config.ts" }, "the file exists"],
])("a run on %s with %j is refused", (driver, changes, message) => {
  expect(() => assertCanSaveTest({ plan: { driver } }, { ...flags, ...changes })).toThrow(message);
});

test("a run is shrunk first unless it has a schedule, and must have a violation", () => {
  const run = { fingerprint: "tasks/lost-task" };
  expect(needsShrinking({ schedule: null }, run, flags)).toBe(true);
  expect(needsShrinking({ schedule: { faults: [], operations: [] } }, run, flags)).toBe(false);
  expect(() => needsShrinking({ schedule: null }, { fingerprint: null }, flags)).toThrow(
    "no violation",
  );
});
