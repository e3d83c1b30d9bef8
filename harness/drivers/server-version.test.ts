import { expect, test } from "vitest";
import { isAtLeast } from "../core/values/version-order.ts";
import { configurationsOn, serverVersionOf } from "./server-version.ts";

const printing = (text, nodes = {}) => ({
  nodes: { kind: "server", ...nodes },
  versionCommand: ["echo", text],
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
  const missing = { ...system, versionCommand: ["faultline-no-such-program"] };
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
