import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, expect, test } from "vitest";
import { digestOfPictureSources, PICTURES_TAKEN } from "./picture-sources.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "faultline-pictures-"));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

test("the screenshots in docs/ are up to date", () => {
  const taken = JSON.parse(readFileSync(join(ROOT, PICTURES_TAKEN), "utf8"));
  expect(taken, "the report's sources have changed: run npm run screenshots").toEqual({
    sources: digestOfPictureSources(ROOT),
  });
});

test("the digest changes with page sources but not with tests", () => {
  cpSync(join(ROOT, "harness/report"), join(folder, "harness/report"), { recursive: true });
  const digest = (): string => digestOfPictureSources(folder);
  const before = digest();
  expect(before).toBe(digestOfPictureSources(ROOT));
  writeFileSync(join(folder, "harness/report/app/search.test.ts"), "another test");
  writeFileSync(join(folder, "harness/report/junit.ts"), "another format");
  expect(digest()).toBe(before);
  writeFileSync(join(folder, "harness/report/app/style.css"), "body { color: red }");
  expect(digest()).not.toBe(before);
});
