import { expect, test } from "vitest";
import {
  elementsOf,
  exact,
  exactNumber,
  mapOf,
  pairsOf,
  setOf,
  textBesideKeywords,
  wordOf,
} from "./exact.ts";
import { canonicalJson, jsonEqual } from "./json.ts";

test("tutorial: numbers of any size are different when their digits are", () => {
  const one = exactNumber("1700000000000000001");
  const two = exactNumber("1700000000000000002");
  expect(jsonEqual(one, two)).toBe(false);
  expect(jsonEqual(one, "1700000000000000001")).toBe(false);
  expect(canonicalJson(one)).toBe("1700000000000000001");
  expect(JSON.parse(JSON.stringify(one))).toEqual(one);
});

test.each([
  ["1", 1],
  ["1.0", 1],
  ["10e-1", 1],
  ["-0", -0],
  ["1234567890123456000", 1234567890123456000],
  ["0.30000000000000004", 0.30000000000000004],
  ["1700000000000000001.0", exact("1700000000000000001")],
  ["17000000000000000010e-1", exact("1700000000000000001")],
  ["0.10000000000000000001", exact("10000000000000000001e-20")],
  ["1e400", exact(`1${"0".repeat(400)}`)],
])("the number %s is %j", (digits, value) => {
  expect(exactNumber(digits)).toEqual(value);
});

test("sets and maps have one canonical form, whatever their order", () => {
  expect(setOf([2, 1, 2])).toEqual(setOf([1, 2]));
  expect(jsonEqual(setOf([1, 2]), [1, 2])).toBe(false);
  expect(canonicalJson(setOf([2, 1]))).toBe("#{1,2}");
  const map = mapOf([
    [2, "b"],
    [1, ":a"],
  ]);
  expect(canonicalJson(map)).toBe('{1::a,2:"b"}');
  expect(pairsOf(map)).toEqual([
    [1, ":a"],
    [2, "b"],
  ]);
  expect(mapOf([["a", 1]])).toEqual({ a: 1 });
  expect(elementsOf(setOf([1, 2]))).toEqual([1, 2]);
  expect(elementsOf({ a: 1 })).toBeNull();
});

test("a keyword differs from the string with the same text", () => {
  expect(textBesideKeywords(":a")).not.toEqual(":a");
  expect(canonicalJson(textBesideKeywords(":a"))).toBe('":a"');
  expect(canonicalJson(":a")).toBe(":a");
  expect([":append", "append", ": no keyword"].map(wordOf)).toEqual([
    "append",
    "append",
    ": no keyword",
  ]);
});
