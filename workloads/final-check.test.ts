import assert from "node:assert";
import { expect, test } from "vitest";
import { History } from "../harness/core/history/history.ts";
import { defineWorkload } from "./define-workload.ts";

function check(finalCheck, ...reads) {
  const requests = { order: () => 1 };
  const workload = defineWorkload({
    name: "shop",
    requests,
    finalCheck: { request: "total", check: finalCheck },
  });
  const lines = [["order", "ok", 1], ...reads.map((read) => ["total", ...read])].flatMap(
    ([f, type, value], process) => [
      { process, f, type: "invoke", value: null },
      { process, f, type, value },
    ],
  );
  const history = new History(lines.map((line, index) => ({ ...line, index, time: index })));
  return workload.checkers(null, {})[0].check(history, { timeoutMs: 1_000, memoryMb: 64 });
}

test.each([
  ["a boolean", (total) => total === 1],
  ["a message", (total) => (total === 1 ? undefined : `total is ${total}`)],
  ["a list", (total) => (total === 1 ? [] : [`total is ${total}`])],
  ["assert", (total) => assert.equal(total, 1)],
  ["expect", async (total) => void expect(total).toBe(1)],
])("a final check can use %s", async (_, finalCheck) => {
  expect((await check(finalCheck, ["ok", 1])).valid).toBe(true);
  const { findings, valid } = await check(finalCheck, ["ok", 1], ["ok", 2], ["ok", 2]);
  expect(valid).toBe(false);
  expect(findings.map(({ ops }) => ops)).toEqual([[4, 5]]);
});

test("without a successful final request, the result is unknown", async () => {
  expect((await check(() => true, ["fail", null])).valid).toBe("unknown");
});

test("a bug in the check is not a violation", async () => {
  await expect(check((total) => total.no.field, ["ok", 1])).rejects.toThrow(TypeError);
});

test("a misspelled option, and a final request that is also a regular one, are rejected", () => {
  const define = (more) => () =>
    defineWorkload({ name: "w", requests: { total: () => 1 }, ...more });
  expect(define({ finalcheck: {} })).toThrow("Unknown workload option 'finalcheck'");
  expect(define({ finalCheck: { request: "total", check() {} } })).toThrow("both in requests");
});
