import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test, vi } from "vitest";
import { assertVersions, folderOf, inVersion, upgraded } from "./versions.ts";

const home = mkdtempSync(join(tmpdir(), "faultline-versions-"));
vi.stubEnv("HOME", home);
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(home, { recursive: true });
});

test("tutorial: a version selects an image tag or a package version", () => {
  const image = "registry.example:5000/consul:1.20";
  expect(inVersion({ image }, { version: "1.19" }).image).toBe("registry.example:5000/consul:1.19");
  expect(inVersion({ image: "mongo" }, { version: "7" }).image).toBe("mongo:7");
  const packages = ["etcd-server", "etcd-client"];
  const pinned = inVersion({ packages }, { version: "3.4.23" }).packages;
  expect(pinned).toEqual(["etcd-server=3.4.23*", "etcd-client"]);
  expect(inVersion({ packages }, {}).packages).toBe(packages);
  // The version comes from a folder that is added on top of the installed packages.
  const versioned = { packages, versionedPackage: "etcd" };
  expect(inVersion(versioned, { version: "3.4.16" }).packages).toBe(packages);
});

test("a missing version gives an error with the install command", () => {
  const server = { versionedPackage: "etcd" };
  const folder = join(home, ".cache/faultline/etcd-0.0.1");
  expect(() => assertVersions(server, { upgrade: "0.0.1" })).toThrow(/0\.0\.1 is not installed/);
  mkdirSync(folder, { recursive: true });
  assertVersions(server, { upgrade: "0.0.1" });
  expect(folderOf(server, { version: "0.0.1" })).toBe(folder);
  expect(folderOf(server, { version: "installed" })).toBeNull();
});

test("an upgraded node uses the version in the upgrade setting", () => {
  const settings = { reads: "serializable", version: "1", upgrade: "2" };
  expect(upgraded(settings)).toEqual({ reads: "serializable", version: "2" });
});
