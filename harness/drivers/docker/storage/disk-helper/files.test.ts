import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { changesBetween, contentsOf } from "./files.ts";

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), "faultline-files-"));
  mkdirSync(path.join(folder, "logs"));
  write("term", "7");
  write("logs/1", "a".repeat(100));
  write("logs/empty", "");
});
afterEach(() => rmSync(folder, { recursive: true }));

it("lists added, removed and modified files", () => {
  const before = contentsOf(folder);
  write("term", "8");
  write("new", "n");
  rmSync(path.join(folder, "logs/1"));
  expect(changesBetween(before, contentsOf(folder))).toEqual([
    { file: "logs/1", bytesBefore: 100, bytesAfter: null },
    { file: "new", bytesBefore: null, bytesAfter: 1 },
    { file: "term", bytesBefore: 1, bytesAfter: 1 },
  ]);
});

it.each([0, 1_500_000, 4 << 20])("sees a change at byte %i of a preallocated file", (at) => {
  const log = Buffer.alloc(5 << 20).fill("a", 0, 100);
  write("log", log);
  const before = contentsOf(folder);
  write("log", log.fill("b", at, at + 1));
  expect(changesBetween(before, contentsOf(folder))).toMatchObject([{ file: "log" }]);
});

function write(file: string, content: string | Buffer): void {
  writeFileSync(path.join(folder, file), content);
}
