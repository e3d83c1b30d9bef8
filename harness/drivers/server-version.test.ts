import { expect, test } from "vitest";
import { isAtLeast } from "../core/values/version-order.ts";
import { defineSystem } from "../system/define-system.ts";
import {
  assertLocalVersion,
  assertStates,
  assertVersionApplies,
  configurationsOn,
  expectedVersions,
  planVersionsOf,
  serverVersionOf,
} from "./server-version.ts";

const printing = (text, nodes = {}) => ({
  name: "db",
  nodes: { kind: "server", versionCommand: ["echo", text], ...nodes },
});

test("compares versions by number, not as text", () => {
  expect(isAtLeast("2.9.10", "2.9.21")).toBe(false);
  expect(isAtLeast("2.10.7", "2.9.21")).toBe(true);
  expect(isAtLeast("4.09", "4.18")).toBe(false);
  expect([isAtLeast("4.0", "4"), isAtLeast("3.2", "3.2.0")]).toEqual([true, true]);
  expect(isAtLeast(undefined, "0")).toBe(false);
});

test("the version comes from the setting, the image or the installed program", () => {
  const system = printing("mariadbd  Ver 10.11.19-MariaDB-0+deb12u1", { image: "db:v11.8" });
  expect(serverVersionOf(system, {}, "local")).toBe("10.11.19");
  expect(serverVersionOf(system, {}, "docker")).toBe("11.8");
  expect(serverVersionOf(system, { version: "10.6.1" }, "docker")).toBe("10.6.1");
});

test("the version is unknown for a missing program, and for packages in containers", () => {
  const system = printing("1.2");
  expect(serverVersionOf(system, {}, "docker")).toBeUndefined();
  const missing = printing("", { versionCommand: ["faultline-no-such-program"] });
  expect(serverVersionOf(missing, {}, "local")).toBeUndefined();
});

test("a known bug is expected only in the versions that have it", () => {
  const configurations = [
    { name: "bug", settings: {}, versions: { before: "2.9.21" } },
    { name: "fixed", settings: {}, versions: { from: "2.9.21" } },
    { name: "any", settings: {} },
  ];
  const names = (version, driver = "local") =>
    configurationsOn({ ...printing(version), configurations }, driver).map(({ name }) => name);
  expect(names("v2.9.10")).toEqual(["bug", "any"]);
  expect(names("v2.9.21")).toEqual(["fixed", "any"]);
  expect(names("v2.9.10", "docker")).toEqual(["any"]);
});

test.each([{ packages: ["db"] }, { image: "db:15" }, { condaPackage: "no-such-db" }, {}])(
  "with %j, the program in PATH runs only if it has the requested version",
  (source) => {
    const system = printing("db 15.18", source);
    for (const version of ["15", "15.18", "installed"]) {
      assertLocalVersion("db", system.nodes, { version });
      expect(serverVersionOf(system, { version }, "local")).toBe("15.18");
    }
    for (const version of ["12.3", "15.1"])
      expect(() => assertLocalVersion("db", system.nodes, { version })).toThrow("15.18");
  },
);

test("a tag contradicts a server only if it is another version number", () => {
  for (const tag of ["latest", "7.0-alpine", "v7.0.3", "20240101"])
    assertStates("n1", "7.0.3", tag);
  expect(() => assertStates("n1", "7.0.3", "6.2-alpine")).toThrow("7.0.3");
});

test("a setting that nothing uses is not reported as the version", () => {
  const own = { name: "own", command: ["own"] };
  expect(serverVersionOf(defineSystem(own), { version: "2.0" }, "local")).toBeUndefined();
  const declaring = defineSystem({ ...own, settings: { version: "1.0" } });
  expect(serverVersionOf(declaring, { version: "2.0" }, "local")).toBe("2.0");
});

test("each role has its own version, which the run's setting cannot change", () => {
  const db = defineSystem({
    name: "db",
    command: ["db"],
    packages: ["db"],
    versionCommand: ["echo", "15.18"],
  });
  const shop = defineSystem({ name: "shop", roles: { api: { command: ["api"] }, db: db.role() } });
  const planned = (...args) => planVersionsOf(shop, expectedVersions(shop, {}, ...args));
  expect(planned("local")).toEqual({ roleVersions: { db: "15.18" } });
  expect(planned("sim", { db: { name: "postgres", version: "18.1" } })).toEqual({
    roleVersions: { db: "18.1" },
  });
  expect(planned("sim", { db: { name: "pglite", version: "0.6.4" } })).toEqual({});
  expect(() => assertVersionApplies(shop, { version: "12.3" }, "local")).toThrow("role db");
  const old = defineSystem({ name: "old", roles: { db: db.role({ version: "12.3" }) } });
  expect(() => assertLocalVersion("old", old.nodes.roles.db, {})).toThrow(
    "db 12.3 is not installed",
  );
});

test("the run's version is for the roles that have several", () => {
  const proxy = { command: ["proxy"], packages: ["proxy"], versionCommand: ["echo", "2.6"] };
  const db = { command: ["db"], goModule: "example.com/db" };
  const { roles } = defineSystem({ name: "shop", roles: { proxy, db } }).nodes;
  assertLocalVersion("shop", roles.proxy, { version: "1.5" });
  expect(() => assertLocalVersion("shop", roles.db, { version: "1.5" })).toThrow("not installed");
});
