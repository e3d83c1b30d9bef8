import { expect, test } from "vitest";
import { History } from "../history/history.ts";
import { renderResult, renderText, withLines } from "./render.ts";
import { joinText, opRange, opRef, opRefs, text } from "./text.ts";

const historyAt = (...positions) =>
  new History(positions.map((position, index) => ({ index, ...position })));

test("tutorial: references become lines of the file, and user data stays as it is", () => {
  const history = historyAt({ line: 5 }, { line: 15 }, { line: 25 });
  const message = text`the read at ${opRef(2)} found ${"line 2"}, after ${opRange(0, 1)}`;
  const draft = {
    valid: false,
    reason: text`Stale: ${message}`,
    findings: [{ anomaly: "stale-read", message, ops: [0, 2] }],
    details: { steps: [{ why: opRefs([0, 1, 2]), key: "line 1" }] },
  };
  expect(withLines(renderResult(draft, history), history)).toEqual({
    valid: false,
    reason: "Stale: the read at line 25 found line 2, after lines 5 to 15",
    findings: [
      {
        anomaly: "stale-read",
        message: "the read at line 25 found line 2, after lines 5 to 15",
        messageParts: [
          "the read at ",
          { text: "line 25", ops: [2] },
          " found line 2, after ",
          { text: "lines 5 to 15", ops: [0, 1] },
        ],
        ops: [0, 2],
        lines: [5, 25],
      },
    ],
    details: { steps: [{ why: "lines 5, 15, 25", key: "line 1" }] },
  });
});

test.each([
  ["a history in memory", [{}, {}], "line 1; lines 1 to 2"],
  ["one record per operation", [{ line: 4 }, { line: 4 }], "line 4; line 4"],
  [
    "operations that share a line",
    [
      { line: 1, arrayIndex: 0 },
      { line: 1, arrayIndex: 3 },
    ],
    "array index 0; array indexes 0 to 3",
  ],
  ["a mix", [{}, { line: 2, arrayIndex: 3 }], "line 1; line 1 to array index 3"],
])("positions in %s", (_, positions, expected) => {
  const both = joinText([opRef(0), opRange(0, 1)], "; ");
  expect(renderText(both, historyAt(...positions))).toBe(expected);
});

test("a part of a history finds operations by their index in the whole", () => {
  expect(renderText(opRef(7), historyAt({ index: 3 }, { index: 7, line: 20 }))).toBe("line 20");
});

test("a plain template refuses a reference", () => {
  expect(() => `at ${opRef(0)}`).toThrow("needs the text tag");
});
