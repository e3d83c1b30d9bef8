import { expect, test } from "vitest";
import { isRefusal } from "./client.ts";

test.each([
  ["MongoServerError", 10107, true],
  ["MongoWriteConcernError", 10107, false],
  ["MongoServerError", 189, false],
])("a %s with code %i is a definite failure: %s", (name, code, definite) => {
  expect(isRefusal({ name, code })).toBe(definite);
});
