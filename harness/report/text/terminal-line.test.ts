import fc from "fast-check";
import { describe, expect, it, test } from "vitest";
import { renderLine, renderLines } from "./terminal-line.ts";

const options = { color: false, width: 40 };

describe("renderLine", () => {
  it("truncates long text, or wraps it if more rows are allowed", () => {
    const text = "one two three four five six seven";
    expect(renderLine({ label: "why", text }, options)).toEqual([
      "  why             one two three four fi…",
    ]);
    expect(renderLine({ label: "why", text, rows: 2 }, options)).toEqual([
      "  why             one two three four",
      "                  five six seven",
    ]);
    expect(renderLine({ label: null, text, whole: true }, { ...options, width: 5 })).toEqual([
      text,
    ]);
  });

  it("respects the width and row limit for any text", () => {
    fc.assert(
      fc.property(
        fc.string({ unit: "binary", maxLength: 200 }),
        fc.integer({ min: 1, max: 3 }),
        (text, rows) => {
          const lines = renderLine({ label: "label", text, rows }, options);
          expect(lines.length).toBeLessThanOrEqual(rows);
          for (const line of lines) expect(line.length).toBeLessThanOrEqual(40);
        },
      ),
    );
  });
});

test("drops spare lines first, then truncates the longest text", () => {
  const long = { label: "why", text: "one two three four five six seven", rows: 2 };
  const spare = { label: "more", text: "eight", spare: true };
  expect(renderLines([long, spare], options, 3)).toHaveLength(3);
  expect(renderLines([long, spare], options, 2)).toEqual(renderLine(long, options));
  expect(renderLines([long, spare], options, 1)).toEqual([
    "  why             one two three four fi…",
  ]);
});
