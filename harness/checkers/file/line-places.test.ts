import { expect, test } from "vitest";
import { LinePlaces } from "./line-places.ts";

test("maps indexes to lines across gaps", () => {
  const places = new LinePlaces();
  expect([1, 2, 5, 6, 7, 20].map((line) => places.add(line))).toEqual([0, 1, 2, 3, 4, 5]);
  expect([0, 1, 2, 4, 5].map((index) => places.positionOf(index).line)).toEqual([1, 2, 5, 7, 20]);
});
