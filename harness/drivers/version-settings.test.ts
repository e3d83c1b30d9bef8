import { expect, test } from "vitest";
import { upgraded } from "../cluster/server/roles.ts";
import { pinnedPackages } from "../software/software.ts";
import { defineSystem } from "../system/define-system.ts";
import { openDriver } from "./drivers.ts";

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
