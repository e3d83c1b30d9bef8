import { expect, test } from "vitest";
import { maintenanceNames, offeredOperations } from "../../core/faults/administration.ts";
import { defineSystem } from "../../system/define-system.ts";
import { traitsOf } from "../../system/node-traits.ts";
import { faultsOf } from "./faults-of.ts";
import { ALL_CAPABILITIES } from "./plan.ts";

const base = defineSystem({
  name: "store",
  command: ["./store"],
  administration: { compaction() {} },
});
const adding = (system, maintenance) => system.with({ administration: { maintenance } });
const store = adding(adding(base, { reindex() {} }), { vacuum: { run() {}, on: "leader" } });
const CLUSTER = { nodes: ["n1"], settings: {} };
const planned = (system, faults) => ({
  ...CLUSTER,
  ...faultsOf({ faults }, system, { ...CLUSTER, capabilities: ALL_CAPABILITIES }),
});

test.each([
  ["maintenance", ["compaction", "reindex", "vacuum"]],
  ["maintenance:operation=vacuum", ["vacuum"]],
  ["all", ["reindex", "vacuum"]],
])("--faults %s maintains with %j", (faults, names) => {
  expect(maintenanceNames(traitsOf(store).administration, planned(store, faults))).toEqual(names);
});

test("`all` has compaction only once, and no change of members without its functions", () => {
  const { faults } = planned(base, "all");
  expect(faults.filter((it) => /compaction|maintenance|membership/.test(it))).toEqual([
    "compaction",
  ]);
});

test("each role has its own operations, but not those for another system's client", () => {
  const roles = {
    log: store.role(),
    db: {
      command: ["./db"],
      administration: { maintenance: { vacuum: { run() {}, on: "leader" } } },
    },
  };
  const { administration } = traitsOf(defineSystem({ name: "app", roles }));
  expect(offeredOperations(administration, { nodes: ["log1", "db1"], settings: {} })).toMatchObject(
    [
      { name: "compaction", nodes: ["log1"] },
      { name: "vacuum", nodes: ["db1"], on: "one" },
    ],
  );
});

test("bad operations are refused", () => {
  expect(() => planned(store, "maintenance:operation=vacum")).toThrow("no operation 'vacum'");
  expect(() => adding(base, { reindex: "REINDEX" })).toThrow(/maintenance.reindex.*function/s);
  expect(() => adding(base, { "a:b"() {} })).toThrow("letters, digits");
  expect(() => adding(store, [() => {}])).toThrow("named operations");
  expect(() => base.with({ administration: { changeMembers() {} } })).toThrow("lists the members");
});
