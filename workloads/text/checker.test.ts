import fc from "fast-check";
import { expect, test } from "vitest";
import { BUDGET } from "../../harness/checkers/testing/histories.ts";
import { History } from "../../harness/core/history/history.ts";
import { textChecker } from "./checker.ts";
import { orderCycle } from "./order.ts";

const insert = (character, position, text, type = "ok") => ({
  f: "insert",
  type,
  value: { character, position },
  result: { character, position, text },
});
const remove = (character, text, type = "ok", found = true) => ({
  f: "delete",
  type,
  value: { character },
  result: { character, found, text },
});
const read = (text, f = "read") => ({ f, type: "ok", value: 0, result: text });
const end = (text, other = text) => [read(text, "final-read"), read(other, "final-read")];

/** The operations run one after the other, ten seconds apart. */
function check(operations, claimed = null) {
  const ops = operations.flatMap(({ f, result, type, value }, process) => [
    { process, f, key: 0, type: "invoke", value },
    { process, f, key: 0, type, value: type === "ok" ? result : value },
  ]);
  const history = new History(ops.map((op, index) => ({ ...op, index, time: index * 1e10 })));
  return textChecker(claimed).check(history, BUDGET);
}

const TWO = [insert(1, 0, [1]), insert(2, 9, [1, 2])];

test.each([
  ["a stale read", [read([]), ...end([1, 2])], []],
  ["an indeterminate deletion that took effect", [remove(1, null, "info"), ...end([2])], []],
  ["an indeterminate deletion that did not", [remove(1, null, "info"), ...end([1, 2])], []],
  ["an indeterminate insertion", [insert(3, 0, null, "info"), ...end([3, 1, 2])], []],
  ["different final texts", [remove(1, null, "info"), ...end([2], [1, 2])], ["divergence"]],
  ["a deletion that found nothing", [remove(1, [], "ok", false), ...end([2])], ["lost-insertion"]],
  ["a character that returns", [remove(1, [2]), ...end([1, 2])], ["lost-deletion"]],
  ["a wrong position", [insert(3, 0, [1, 3, 2]), ...end([1, 3, 2])], ["misplaced-insertion"]],
  ["a failed insertion", [insert(3, 0, null, "fail"), ...end([3, 1, 2])], ["unexpected-character"]],
  ["a duplicate", end([1, 2, 2]), ["unexpected-character", "reordered-characters"]],
  ["a false tie", [insert(3, 0, [3, 1]), remove(1, []), ...end([2, 3])], ["reordered-characters"]],
])("%s", async (_, operations, anomalies) => {
  const { findings = [], valid } = await check([...TWO, ...operations]);
  expect([valid, findings.map(({ anomaly }) => anomaly)]).toEqual([!anomalies.length, anomalies]);
});

test("a stale read violates only linearizability", async () => {
  const { findings } = await check([...TWO, read([1]), ...end([1, 2])], ["linearizable"]);
  expect(findings.map(({ anomaly }) => anomaly)).toEqual(["stale-read"]);
});

test("without final reads, the result is unknown", async () => {
  expect((await check(TWO)).valid).toBe("unknown");
});

const ordersOf = (items) =>
  items.length === 0
    ? [[]]
    : items.flatMap((first) =>
        ordersOf(items.filter((it) => it !== first)).map((rest) => [first, ...rest]),
      );

test("a true cycle is found exactly if no permutation explains all texts", () => {
  const characters = [0, 1, 2, 3, 4];
  const orders = ordersOf(characters);
  const fits = (order, text) => `${order.filter((it) => text.includes(it))}` === `${text}`;
  const texts = fc.array(fc.shuffledSubarray(characters, { maxLength: 4 }), { maxLength: 5 });
  fc.assert(
    fc.property(texts, (all) => {
      const cycle = orderCycle(all.map((value) => ({ value })));
      expect(cycle.length === 0).toBe(orders.some((order) => all.every((it) => fits(order, it))));
      for (const [i, { after, before, completion }] of cycle.entries()) {
        expect(fits(completion.value, [before, after])).toBe(true);
        expect(after).toBe(cycle[(i + 1) % cycle.length].before);
      }
    }),
  );
});
