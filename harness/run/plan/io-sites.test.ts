import { expect, test } from "vitest";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { defineSystem } from "../../system/define-system.ts";
import { faultsOf } from "./faults-of.ts";

const capabilities = Object.fromEntries(FAULT_NAMES.map((name) => [name, null]));

test.each([
  [{}, "crash-point", true],
  [{}, "kill", undefined],
  [{ image: "store:1" }, "crash-point", undefined],
  [{ image: "store:1" }, "crash-point:file=*.wal", true],
])("a system with %o and the faults %s records I/O sites: %s", (options, faults, expected) => {
  const system = defineSystem({
    name: "store",
    command: ["store"],
    client: { open: () => ({}) },
    ...options,
  });
  const plan = faultsOf({ faults, on: "docker" }, system, {
    capabilities,
    nodes: ["n1"],
    settings: {},
  });
  expect(plan.ioSites).toBe(expected);
});
