import { expect, test } from "vitest";
import { groupName, isListedAs, withoutValues } from "./failure-groups.ts";

test.each([
  ["Order 17 was charged 2 times", "Order * was charged * times"],
  ["missing: 1, 2, -3", "missing: *"],
  ["expected [ 1, 2 ] to equal { a: 'x' }\n+ a diff", "expected * to equal *"],
  ["the user's name is 'ada', not \"bob\"", "the user's name is *, not *"],
  ["job 3f2a9c1e-aaaa-4bbb-8ccc-dddddddddddd of worker-2 is stuck", "job * of * is stuck"],
  ["connect ECONNREFUSED 10.0.0.2:5432", "connect ECONNREFUSED *"],
  [
    "Cannot read properties of null (reading 'id')",
    "Cannot read properties of null (reading 'id')",
  ],
  ["Error [ERR_STREAM_DESTROYED]: too late", "Error [ERR_STREAM_DESTROYED]: too late"],
])("%j is generalized to %j", (message, general) => {
  expect(withoutValues(message)).toBe(general);
});

test("the name of an anomaly keeps its digits, and the message of an assertion loses its values", () => {
  expect(groupName("list-append", { anomaly: "G1c" })).toBe("list-append/G1c");
  expect(groupName("invariants", { anomaly: "order 7 is paid" })).toBe(
    "invariants/order * is paid",
  );
});

const CRASH = "nodes/crash: TypeError: no user (reading 'id') at api.mjs:145";

test.each([CRASH, "nodes/crash", "(reading 'id')", "no user*api.mjs", "at api.mjs:*"])(
  "the entry %j matches a crash",
  (entry) => expect(isListedAs(entry, CRASH)).toBe(true),
);

test.each(["api.mjs:14", "pi.mjs", "api.mj.", "RangeError*api.mjs"])(
  "the entry %j does not",
  (entry) => expect(isListedAs(entry, CRASH)).toBe(false),
);
