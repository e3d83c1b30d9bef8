import { expect, test } from "vitest";
import { elementText, valueOfText } from "./text-values.ts";

test("stored text decodes to the written value or the list of appended elements", () => {
  expect(valueOfText(JSON.stringify([1, 2]))).toEqual([1, 2]);
  expect(valueOfText("7")).toBe(7);
  expect(valueOfText(elementText(3) + elementText("a,b") + elementText([4]))).toEqual([
    3,
    "a,b",
    [4],
  ]);
  expect([valueOfText(null), valueOfText(undefined)]).toEqual([null, null]);
});
