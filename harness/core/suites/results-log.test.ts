import { appendFileSync, mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { passing } from "../../suite/testing/scripted.ts";
import { appendToResultsLog, type ResultLine, readResultsLog } from "./results-log.ts";

const JOB = {
  suite: "s",
  runName: "2026-11-20",
  cell: "c",
  args: [],
  seed: 1,
  attempt: 1,
  limitMs: 1,
};
const line = (task: string): ResultLine => ({
  schema: 1,
  suite: "s",
  runName: "2026-11-20",
  task,
  cell: task,
  why: "fill",
  outcome: "passed",
  reason: "",
  fingerprint: null,
  bug: null,
  isExpected: false,
  system: "x",
  workload: null,
  nemesis: null,
  driver: "sim",
  attempts: 1,
  hits: 0,
  tries: 0,
  elapsedMs: 1,
  commit: null,
  result: passing(JOB),
  finishedAt: "2026-11-20T03:00:00Z",
});

test("ignores a line truncated by a crash, and appends on a new line", () => {
  const file = join(mkdtempSync(join(tmpdir(), "faultline-ledger-")), "ledger.jsonl");
  expect(readResultsLog(file)).toEqual([]);
  appendToResultsLog(file, line("a"));
  appendFileSync(file, JSON.stringify(line("b")).slice(0, 100));
  expect(readResultsLog(file)).toEqual([line("a")]);
  appendToResultsLog(file, line("c"));
  expect(readResultsLog(file)).toEqual([line("a"), line("c")]);
  expect(readFileSync(file, "utf8").split("\n")).toHaveLength(4);
});

test("reports any other malformed line with its line number", () => {
  const file = join(mkdtempSync(join(tmpdir(), "faultline-ledger-")), "ledger.jsonl");
  appendToResultsLog(file, line("a"));
  appendFileSync(
    file,
    `${JSON.stringify({ ...line("b"), night: "2026-11-20", outcome: "fine" })}\n`,
  );
  expect(() => readResultsLog(file)).toThrow(/ledger\.jsonl, line 2: outcome: /);
});
