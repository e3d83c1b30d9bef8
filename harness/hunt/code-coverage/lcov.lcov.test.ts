import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { writeLcov } from "./lcov.ts";
import { sourceFinder } from "./sources.ts";
import { folderWith, markedFile } from "./testing/marked-source.ts";

test("genhtml reads all lines, also of files that are missing or too short", () => {
  const sourceOf = sourceFinder(folderWith({ "a.c": "a\nb\nc\n", "short.c": "a\n" }));
  const files = ["a.c", "short.c", "org/Gone.java", "org", "x".repeat(300), "../<odd>\n.c"]
    .map((name) => markedFile(name, "+\n\n-"))
    .map((it) => ({ ...it, source: sourceOf(it) }));
  const folder = folderWith();
  const args = [writeLcov(folder, files), "-o", folderWith()];
  expect(execFileSync("genhtml", args, { encoding: "utf8" })).toContain("(6 of 12 lines)");
  expect(readdirSync(folder)).toEqual(["coverage.lcov", "missing-source"]);
});
