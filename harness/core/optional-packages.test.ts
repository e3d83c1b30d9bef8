import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { UsageError } from "./errors.ts";
import { assertPackages, installedVersion, versionProblem } from "./optional-packages.ts";

test("a missing package is reported with its install command", async () => {
  await expect(assertPackages("redis", ["ioredis"])).resolves.toBeUndefined();
  const missing = assertPackages("redis", ["ioredis", "no-such-client"]);
  await expect(missing).rejects.toThrow(UsageError);
  await expect(missing).rejects.toMatchObject({
    message: "redis needs the package no-such-client, which is not installed",
    hint: expect.stringContaining("npm install ioredis no-such-client"),
  });
});

test.each([
  ["pg", "7.18.2", false],
  ["pg", "8.0.3", true],
  ["pg", "8.11.0", true],
  ["ioredis", "4.28.5", false],
  ["ioredis", "10.0.0-beta.1", true],
  ["amqplib", "0.9.1", false],
  ["@electric-sql/pglite", "0.3.16", false],
  ["@electric-sql/pglite", "0.6.11", true],
  ["@electric-sql/pglite", "0.7.0", false],
  ["left-pad", "0.0.1", true],
])("%s %s works: %s", (name, version, works) => {
  expect(versionProblem(name, version)).toEqual(works ? null : expect.stringContaining(version));
});

test("no peer dependency can conflict with a project's packages, and the tested versions are accepted", () => {
  for (const file of ["package.json", "harness/porcupine-ts/package.json"]) {
    const { peerDependencies, peerDependenciesMeta } = JSON.parse(readFileSync(file, "utf8"));
    for (const [name, range] of Object.entries(peerDependencies))
      expect([name, range, peerDependenciesMeta[name], versionProblem(name)]).toEqual([
        name,
        "*",
        { optional: true },
        null,
      ]);
  }
  const { devDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  expect(installedVersion("mongodb")).toBe(devDependencies.mongodb);
});
