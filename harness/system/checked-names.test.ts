import { expect, test } from "vitest";
import { WORKLOADS } from "../../workloads/registry.ts";
import { WORKLOAD_REQUESTS } from "../../workloads/requests.ts";
import { FAULTS } from "../nemesis/faults/registry.ts";
import { GENERAL_TARGETS } from "./checked-names.ts";
import { defineSystem } from "./define-system.ts";

test("the compiler knows the requests of every built-in workload", () => {
  const entries = WORKLOADS.flatMap(({ aliases, name, requests }) =>
    [name, ...aliases].map((it) => [it, requests]),
  );
  expect(WORKLOAD_REQUESTS).toEqual(Object.fromEntries(entries));
});

test("the compiler knows the targets of every fault", () => {
  const targets = Object.values(FAULTS).flatMap(({ otherTargets = [], targets }) => [
    ...targets,
    ...otherTargets,
  ]);
  expect(new Set(GENERAL_TARGETS)).toEqual(new Set(targets));
});

test.each([
  ["sessions", { open: () => ({ async read() {}, write: async () => {} }) }],
  ["register", { open: () => ({ read() {}, write() {}, cas() {} }) }],
  ["register", { open: (endpoint) => Object.create(endpoint) }],
])("the methods of an open function choose the default workload %s", (workload, client) => {
  expect(defineSystem({ name: "kv", command: ["kv"], client }).workloads[0]).toBe(workload);
});
