import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { expect, test } from "vitest";
import { forEachLine } from "./file-lines.ts";

function linesOf(content: string | Buffer): { lines: readonly string[]; rest: Buffer } {
  const path = join(mkdtempSync(join(tmpdir(), "faultline-lines-")), "file");
  writeFileSync(path, content);
  const lines: string[] = [];
  const rest = forEachLine(path, (line) => lines.push(line));
  return { lines, rest };
}

test("tutorial: visits each line and returns the bytes after the last newline", () => {
  const { lines, rest } = linesOf("one\n\nthree\nhalf a li");
  expect(lines).toEqual(["one", "", "three"]);
  expect(rest.toString()).toBe("half a li");
});

test("the lines of a file are those of its text, wherever chunks of it end", () => {
  const line = fc
    .tuple(fc.constantFrom("a", "\u00e9", "\u20ac", "\u{1f600}", "\r"), fc.nat(70_000))
    .map(([letter, count]) => letter.repeat(count));
  fc.assert(
    fc.property(fc.array(line, { maxLength: 5 }), (texts) => {
      const whole = texts.join("\n");
      const { lines, rest } = linesOf(whole);
      const expected = whole.split("\n");
      expect(rest.toString()).toBe(expected.pop());
      expect(lines.length).toBe(expected.length);
      expect(lines.every((each, at) => each === expected[at])).toBe(true);
    }),
    { numRuns: 30 },
  );
});
