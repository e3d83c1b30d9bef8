import { appendFileSync, mkdtempSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { limitLog } from "./log-limit.ts";

const LIMITS = { limitBytes: 1_000, keptBytes: 100 };

function newLog(content) {
  const path = join(mkdtempSync(join(tmpdir(), "log-limit-")), "stderr.log");
  writeFileSync(path, content);
  return path;
}

test("leaves a log within the limit unchanged", () => {
  const path = newLog("a".repeat(1_000));
  limitLog(path, LIMITS);
  expect(readFileSync(path, "utf8")).toBe("a".repeat(1_000));
});

test("keeps the start and the end of a longer log, and reports how much was omitted", () => {
  const path = newLog(`${"a".repeat(100)}${"b".repeat(2_000)}${"c".repeat(100)}`);
  limitLog(path, LIMITS);
  expect(readFileSync(path, "utf8")).toMatch(
    /^a{100}\n\[faultline omitted +2000 bytes.*\]\nc{100}$/,
  );
});

test("keeps a single marker with the total after repeated truncation", () => {
  const path = newLog("");
  for (let round = 0; round < 50; round++) {
    appendFileSync(path, "x".repeat(700));
    limitLog(path, LIMITS);
  }
  const text = readFileSync(path, "utf8");
  const [, missing] = /omitted +(\d+) bytes/.exec(text);
  expect(text.match(/omitted/g)).toHaveLength(1);
  expect(text.replace(/[^x]/g, "").length + Number(missing)).toBe(50 * 700);
  expect(statSync(path).size).toBeLessThan(1_000);
});
