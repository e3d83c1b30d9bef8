import { expect, test } from "vitest";
import { RETRY_CONDITION } from "./retry-condition.ts";

const GAP = "The fault 'partition' dropped none of the system's own traffic.";

test.each([
  [`${GAP}: expected 'unknown' to be true`, true],
  [`raft-kv\nUNKNOWN  ${GAP}`, true],
  ["expected 'unknown' to be true", false],
  ["UNKNOWN  Node n2 exited with status 2.", false],
  [`UNKNOWN  Node n2 is stuck.\nnot tested: ${GAP}`, false],
  [`UNKNOWN  ${GAP}\nThe system did not recover.`, false],
  [`INVALID  a stale read\nUNKNOWN  ${GAP}`, false],
  [`${GAP}: expected false to be true`, false],
])("%j is retried: %s", (message, expected) => {
  expect(RETRY_CONDITION.test(message)).toBe(expected);
});
