import { expect, it } from "vitest";
import { capabilitiesOf } from "../../cluster/fault-table.ts";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { BINARY_FAULTS, PROGRAM_FAULTS } from "./local-faults.ts";

it("reports which faults are supported, with a reason for the others", () => {
  const builtIn = capabilitiesOf(PROGRAM_FAULTS);
  const foreign = capabilitiesOf(BINARY_FAULTS);
  const able = (capabilities: typeof builtIn) =>
    FAULT_NAMES.filter((fault) => capabilities[fault] === null);
  expect(able(foreign)).toEqual([
    "partition",
    "kill",
    "pause",
    "terminate",
    "packet",
    "clog",
    "membership",
    "hand-over",
    "compaction",
    "defragmentation",
    "maintenance",
    "byzantine",
  ]);
  expect(able(builtIn)).toEqual([
    "partition",
    "kill",
    "pause",
    "terminate",
    "power-loss",
    "corruption",
    "packet",
    "clog",
    "clock",
    "disk-full",
    "membership",
    "hand-over",
    "compaction",
    "defragmentation",
    "maintenance",
    "byzantine",
  ]);
  expect(foreign.clock).toContain("needs a built-in system");
  expect(foreign.freeze).toContain("docker");
});
