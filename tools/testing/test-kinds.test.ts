import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { kindsOf, PROJECTS, TEST_KINDS } from "./test-kinds.ts";

test("tutorial: a file's name lists its prerequisites", () => {
  expect(kindsOf("harness/cli/first-runs.test.ts")).toEqual([]);
  expect(kindsOf("harness/cli/pages.docker.browser.test.tsx")).toEqual(["docker", "browser"]);
});

test("every test file names only known kinds", () => {
  const files = ["harness", "workloads", "systems-under-test", "bench"]
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: "utf8" }))
    .filter((file) => /\.test\.tsx?$/.test(file) && !file.includes("node_modules"));
  expect(files.length).toBeGreaterThan(300);
  const unknown = files.filter((file) => kindsOf(file).some((kind) => !(kind in TEST_KINDS)));
  expect(unknown).toEqual([]);
});

test("CI runs each kind once", () => {
  const run = readFileSync(".ci/run", "utf8");
  const projects = [...run.matchAll(/^ +tests (\w+)$/gm)].map(([, name]) => name);
  expect(projects.flatMap((name) => PROJECTS[name]).sort()).toEqual(Object.keys(TEST_KINDS).sort());
});
