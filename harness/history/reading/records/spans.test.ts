import fc from "fast-check";
import { expect, test } from "vitest";
import { historyIn } from "../read-history.ts";

const read = (spans) =>
  historyIn(
    spans.map((span, value) => JSON.stringify({ f: "write", value, ...span })).join("\n"),
    "some.file",
  ).operations;

test("the order of events follows the times, and only one client's operations are ordered at a tie", () => {
  const span = fc
    .tuple(fc.nat(2), fc.nat(5), fc.nat(2))
    .map(([process, start, length]) => ({ process, start, end: start + length }));
  fc.assert(
    fc.property(fc.array(span, { minLength: 1, maxLength: 7 }), (spans) => {
      const operations = read(spans);
      expect(operations).toHaveLength(spans.length);
      for (const a of operations)
        for (const b of operations) {
          const [first, second] = [spans[a.invoke.value], spans[b.invoke.value]];
          if (first.end === second.start && first.process === second.process) continue;
          expect(a.completion.index < b.invoke.index).toBe(first.end < second.start);
        }
    }),
    { numRuns: 500, seed: 1 },
  );
});

test("a client's operation that starts when its previous one ends comes after it", () => {
  const [first, second] = read([
    { process: 0, start: 1, end: 2 },
    { process: 0, start: 2, end: 3 },
  ]);
  expect(first.completion.index).toBeLessThan(second.invoke.index);
});
