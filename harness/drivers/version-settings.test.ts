import { expect, test } from "vitest";
import { upgraded } from "../cluster/server/roles.ts";
import { pinnedPackages } from "../software/software.ts";
import { defineSystem } from "../system/define-system.ts";
import { openDriver } from "./drivers.ts";
import { assertVersionApplies } from "./planning.ts";

test("a version pins only the server's own Debian package", () => {
  expect(pinnedPackages(["etcd-server", "etcd-client"], "3.4.23")).toEqual([
    "etcd-server=3.4.23*",
    "etcd-client",
  ]);
});

test("an upgraded node uses the version in the upgrade setting", () => {
  const settings = { reads: "serializable", version: "1", upgrade: "2" };
  expect(upgraded(settings)).toEqual({ reads: "serializable", version: "2" });
});

test.each(["version", "upgrade"])(
  "a missing %s gives an error with the install command",
  async (setting) => {
    const system = defineSystem({
      name: "store",
      command: ["node"],
      condaPackage: "no-such-store",
      client: { open: () => ({}) },
    });
    const options = {
      on: "local",
      nodeCount: 1,
      settings: { [setting]: "0.0.1" },
      printStatus() {},
    };
    await expect(openDriver(system, options)).rejects.toMatchObject({
      hint: expect.stringContaining("--fix --server-version 0.0.1"),
    });
  },
);

const store = (options) =>
  defineSystem({ name: "store", command: ["node"], client: { open: () => ({}) }, ...options });

test.each(["1 || echo x", "1;x", "$(x)", "1\nRUN x", "1</version>", "../1", "-1"])(
  "%j is refused before a plan or an image exists",
  async (text) => {
    const system = store({ packages: ["store"] });
    for (const settings of [{ version: text }, { upgrade: text }]) {
      expect(() => assertVersionApplies(system, settings, "docker")).toThrow("expected a version");
      await expect(openDriver(system, { on: "local", settings })).rejects.toThrow(
        "expected a version",
      );
    }
  },
);

test.each([
  ["5:7.0.15-1~deb12u1+b1", { packages: ["store"] }],
  ["1!2.0_1", { condaPackage: "store" }],
  ["v2.0.0-20240101000000-abcdef+incompatible", { goModule: "example.com/store" }],
  ["latest@sha256:ab", { image: "store" }],
  ["feature/my branch", {}],
])("%s is a version of %j", (version, source) => {
  expect(() => assertVersionApplies(store(source), { version }, "docker")).not.toThrow();
});
