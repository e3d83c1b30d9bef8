import { expect, test } from "vitest";
import { verdictMessage } from "../../harness/cli/testing/retry-on-unknown.ts";
import { RETRY_CONDITION } from "./retry-condition.ts";

const GAP = { valid: "unknown", reason: "Any.", problems: [], gaps: [{ subject: "fault kill" }] };

test.each([
  [{}, true],
  [{ doubts: [{ reason: "n2 is stuck." }] }, false],
  [{ problems: ["The client threw."] }, false],
  [{ gaps: [] }, false],
  [{ valid: false }, false],
  [{ valid: true }, false],
])("a failed expectation on a gap with %j is retried: %s", async (changes, expected) => {
  const fail = async () => expect(1, verdictMessage({ ...GAP, ...changes })).toBe(0);
  const { message } = await fail().catch((error) => error);
  expect(RETRY_CONDITION.test(message)).toBe(expected);
});
