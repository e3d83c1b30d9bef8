import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeFolder, writeWhole } from "./files.ts";

test("writeWhole leaves the complete file and no temporary file", () => {
  const folder = join(mkdtempSync(join(tmpdir(), "faultline-files-")), "a", "b");
  makeFolder(folder);
  makeFolder(folder);
  writeWhole(join(folder, "report.html"), "new");
  expect(readdirSync(folder)).toEqual(["report.html"]);
  expect(readFileSync(join(folder, "report.html"), "utf8")).toBe("new");
});

test("the error names a file that blocks a folder's path", () => {
  const file = join(mkdtempSync(join(tmpdir(), "faultline-files-")), "file");
  writeFileSync(file, "");
  expect(() => makeFolder(join(file, "a", "b"))).toThrow(
    /Cannot create the folder .*file.*(ENOTDIR|EEXIST)/,
  );
  expect(() => writeWhole(join(file, "a"), "")).toThrow(/Cannot write .*ENOTDIR/);
});
