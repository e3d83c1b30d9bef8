import { expect, onTestFinished, test, vi } from "vitest";
import { etcd } from "../../systems-under-test/servers/etcd/system.ts";
import { postgresql } from "../../systems-under-test/servers/postgresql/system.ts";
import { assertStartable } from "../drivers/planning.ts";
import { replayable } from "../hunt/replay/replayable.ts";
import { defineSystem } from "../system/define-system.ts";
import { engineLimits, plannedEngines } from "./engines.ts";
import { POSTGRES_ENGINES } from "./servers/postgres/engines.ts";

const systemWith = (db) =>
  defineSystem({ name: "shop", roles: { db, api: { command: ["node", "api.mjs"] } } });
const shop = systemWith(postgresql.role());

function install(...versions) {
  const found = versions.map((version) => ({ version, path: `/${version}/postgres` }));
  const spy = vi.spyOn(POSTGRES_ENGINES[0], "installations").mockReturnValue(found);
  onTestFinished(() => spy.mockRestore());
}

function replay(driver, engines, on = "sim") {
  const plan = { driver, settings: {}, faults: [], schedule: null, ...(engines && { engines }) };
  const { plan: again, remarks } = replayable({ plan, history: null }, on, {}, shop);
  return { ...again.engines?.db, remarks: remarks.length };
}

test("the real server runs if it is installed, unless the role pins PGlite", () => {
  install("18.1", "15.4");
  const planned = plannedEngines(shop, {});
  expect(planned).toEqual({ engines: { db: { name: "postgres", version: "18.1" } } });
  expect(engineLimits(planned)).toEqual([]);
  expect(
    plannedEngines(systemWith(postgresql.role({ engine: "pglite" })), {}).engines.db.name,
  ).toBe("pglite");
});

test("PGlite is the fallback, and lists its limit", () => {
  install();
  expect(engineLimits(plannedEngines(shop, {}))).toMatchObject([{ kind: "simulator-limit" }]);
  expect(() => plannedEngines(systemWith(postgresql.role({ engine: "postgres" })), {})).toThrow(
    /needs postgres for db/,
  );
});

test("a replay uses the recorded engine and version, or says that it cannot", () => {
  const recorded = (version) => ({ db: { name: "postgres", version } });
  install("18.1", "15.4");
  expect(replay("sim", recorded("15.4"))).toEqual({
    name: "postgres",
    version: "15.4",
    remarks: 0,
  });
  expect(replay("sim", recorded("16.0"))).toEqual({
    name: "postgres",
    version: "18.1",
    remarks: 1,
  });
  expect(replay("sim")).toMatchObject({ name: "pglite", remarks: 0 });
  expect(replay("local").name).toBe("postgres");
  expect(replay("sim", recorded("15.4"), "local").name).toBeUndefined();
  install();
  expect(() => replay("sim", recorded("15.4"))).toThrow(
    /ran db on postgres 15.4, which is not installed/,
  );
});

test("any other server gets a stepper, and a role that is only an image is refused", () => {
  install("15.4");
  expect(plannedEngines(etcd, {}).stepper.roles).toEqual(["etcd"]);
  expect(plannedEngines(systemWith(etcd.role()), {}).stepper.roles).toEqual(["db"]);
  expect(plannedEngines(shop, {}).stepper).toBeUndefined();
  const refusal = {
    message: expect.stringContaining("The role db of shop is only an image"),
    hint: expect.stringContaining("--on docker"),
  };
  const inImage = systemWith({ image: "db:1", port: 5432 });
  expect(() => assertStartable(inImage, "sim")).toThrow(expect.objectContaining(refusal));
});

test("a requested version selects an installation, and nothing else runs in its place", () => {
  install("18.1", "15.4");
  const planned = (version) => plannedEngines(systemWith(postgresql.role({ version })), {});
  expect(planned("15").engines.db.version).toBe("15.4");
  expect(() => planned("16.99")).toThrow("postgresql 16.99 is not installed");
  const pinned = systemWith(postgresql.role({ condaPackage: "postgresql=16.99" }));
  expect(() => plannedEngines(pinned, {})).toThrow("postgresql 16.99 is not installed");
});
