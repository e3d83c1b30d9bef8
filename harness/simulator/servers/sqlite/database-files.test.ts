import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { abandonFiles, hasDatabases, realLocation, removeDatabases } from "./database-files.ts";

// A real folder stands in for the simulated disk, so these tests need no SQLite.
const disk = fs.mkdtempSync(join(tmpdir(), "faultline-databases-"));
afterAll(() => fs.rmSync(disk, { recursive: true }));

test("each node gets its own copy of a database that the project ships", () => {
  const [first, second] = [{}, {}];
  const shipped = join(disk, "shipped.db");
  fs.writeFileSync(shipped, "rows");
  fs.appendFileSync(realLocation(first, fs, shipped, true), " and more");
  abandonFiles(first);
  const paths = [first, second].map((machine) => realLocation(machine, fs, shipped, true));
  const contents = [shipped, ...paths].map((path) => fs.readFileSync(path, "utf8"));
  expect(contents).toEqual(["rows", "rows and more", "rows"]);
  for (const machine of [first, second]) removeDatabases(machine);
  expect(paths.filter(fs.existsSync)).toEqual([]);
});

test("a URI keeps its options, and a missing file is created only if the options allow it", () => {
  const machine = {};
  const path = join(disk, "new.db");
  expect(realLocation(machine, fs, "file:shared?mode=memory&cache=shared", true)).toBe(":memory:");
  expect(hasDatabases(machine)).toBe(false);
  realLocation(machine, fs, `file:${path}?mode=ro`, true);
  expect(fs.existsSync(path)).toBe(false);
  const real = realLocation(machine, fs, path, true);
  expect(realLocation(machine, fs, `file://${path}?mode=ro`, true)).toBe(`file:${real}?mode=ro`);
});
