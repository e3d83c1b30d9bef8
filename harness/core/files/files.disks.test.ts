import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { smallDisk } from "../../history/testing/small-disk.ts";
import { assertWritable, makeFolder, writeWhole } from "./files.ts";

const disk = smallDisk(64 * 1024);
afterAll(() => disk.remove());

test("a write to a full disk keeps the old file", () => {
  const file = join(disk.path, "verdict.json");
  writeWhole(file, "old");
  expect(() => writeWhole(file, "x".repeat(100_000))).toThrow(/Cannot write .*ENOSPC/);
  expect(readdirSync(disk.path)).toEqual(["verdict.json"]);
  expect(readFileSync(file, "utf8")).toBe("old");
});

test("a read-only disk is reported as such, and nothing is created", () => {
  disk.makeReadOnly();
  expect(() => makeFolder(join(disk.path, "a", "b", "c"))).toThrow(/EROFS: read-only/);
  expect(() => assertWritable(join(disk.path, "a", "b"))).toThrow(/Cannot write to .*EROFS/);
  expect(existsSync(join(disk.path, "a"))).toBe(false);
});
