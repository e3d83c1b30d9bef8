import { expect, test } from "vitest";
import { counterBounds } from "./collections/counters/counter.ts";
import { setFull } from "./collections/sets/set-full.ts";
import { BUDGET } from "./testing/histories.ts";
import { ednHistory, ednOp } from "./testing/recorded.ts";

const add = (value, type = "ok") => ednOp(type === "ok" ? 0 : 5, "add", String(value), { type });
const read = (result) => ednOp(1, "read", "nil", { result });
const marked = (result) => ednOp(1, "read", "nil", { result, more: ":final? true" });
const named = (result) => ednOp(2, "final-read", "nil", { result });

/** The first anomaly, or the verdict if there is none. */
async function outcome(checker, operations, claimed) {
  const { findings, valid } = await checker({ claimed }).check(ednHistory(operations), BUDGET);
  return findings?.[0].anomaly ?? valid;
}

test.each([
  [true, [read("nil"), add(2), read("2")], ["linearizable"]],
  ["stale-read", [add(2), read("nil")], ["linearizable"]],
  ["unknown", [read("0"), add(2)], ["linearizable"]],
  ["unknown", [add(4), add(2), read("4")], null],
  ["lost-write", [add(4), add(2), marked("4")], null],
  ["lost-write", [add(4), add(2), named("4")], null],
  ["divergence", [add(4), add(2), marked("4"), named("6")], null],
  [true, [add(4), marked("4"), add(2), marked("6")], null],
  ["lost-write", [add(4), marked("0"), add(2), marked("6")], null],
  [true, [add(4), add(-3, "info"), marked("1")], null],
  ["impossible-value", [add(4), add(-3, "info"), marked("2")], null],
  [true, [ednOp(0, "incr"), ednOp(0, "decr", "3"), marked("-2")], null],
])("counter: %s (case %#)", async (expected, operations, claimed) => {
  expect(await outcome(counterBounds, operations, claimed)).toBe(expected);
});

test.each([
  [true, [read("nil"), add(0), named("#{0}")], null],
  ["unknown", [add(0), add(1), read("#{1}")], null],
  ["unknown", [add(0)], ["linearizable"]],
  ["lost-write", [add(0), add(1), named("#{1}")], null],
  ["lost-write", [add(0), marked("nil")], null],
  ["divergence", [add(0), marked("[0]"), named("[]")], null],
  [true, [add(0), add(1, "info"), marked("[0]"), named("[0 1]")], null],
  ["unknown", [add(0), marked("[0]"), add(1)], null],
])("set: %s (case %#)", async (expected, operations, claimed) => {
  expect(await outcome(setFull, operations, claimed)).toBe(expected);
});
