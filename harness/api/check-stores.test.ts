import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ednOp } from "../checkers/testing/recorded.ts";
import { check } from "./check.ts";

function checkStore(operations, { text, ...options } = {}) {
  const folder = mkdtempSync(join(tmpdir(), "faultline-store-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "history.edn"), operations.join("\n"));
  if (text !== undefined) writeFileSync(join(folder, "history.txt"), text);
  return check(folder, options);
}

const KAFKA = [
  ednOp(0, "send", '[[:send "3" 8]]', { result: '[[:send "3" [0 8]]]' }),
  ednOp(1, "poll", "[[:poll]]"),
];
const textWith = (polled, sent = 8) => `0\t:invoke\t:send\t[[:send "3" ${sent}]]
0\t:ok\t:send\t[[:send "3" [0 ${sent}]]]
1\t:invoke\t:poll\t[[:poll]]
1\t:ok\t:poll\t[[:poll {"3" [[0 ${polled}]]}]]
`;

test.each([
  ["has the result", true, textWith(8), /Took the results of 1 poll/],
  ["has a wrong result", false, textWith(9), /Took the results of 1 poll/],
  ["is from another test", "unknown", textWith(9, 9), /other operations for process 0/],
  ["is no history", "unknown", "notes", /Cannot fill in/],
  ["is missing", "unknown", undefined, /^$/],
])("a poll has no result, and history.txt %s: %s", async (_, expected, text, warning) => {
  const { valid, warnings = [] } = await checkStore(KAFKA, { text });
  expect(valid).toBe(expected);
  expect(warnings.join()).toMatch(warning);
});

test("a duplicate broadcast names the flag that accepts it, and the flag accepts nothing else", async () => {
  const reading = (result) => [
    ednOp(0, "broadcast", "1"),
    ednOp(0, "broadcast", "2"),
    ednOp(0, "read", "nil", { result, more: ":final? true" }),
  ];
  expect((await checkStore(reading("[1 2 1]"))).results["set-full"]).toMatchObject({
    valid: false,
    reason: expect.stringContaining("--allow-duplicates"),
  });
  expect((await checkStore(reading("[1 2 1]"), { allowDuplicates: true })).valid).toBe(true);
  expect((await checkStore(reading("[1 1]"), { allowDuplicates: true })).valid).toBe(false);
});

test.each([
  ["-3", "info"],
  ["4", "ok"],
  ['"a"', "info"],
  ['"a"', "ok"],
])("adds of %s that complete as %s are unknown without a successful read", async (value, type) => {
  const adds = [0, 1].map((process) => ednOp(process, "add", value, { type }));
  const { valid } = await checkStore([...adds, ednOp(2, "read", "nil", { type: "fail" })]);
  expect(valid).toBe("unknown");
});
