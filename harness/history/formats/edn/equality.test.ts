import { expect, test } from "vitest";
import { EdnParser } from "./parser.ts";

function read(text) {
  const parser = new EdnParser("some.file");
  parser.text = text;
  parser.isWhole = true;
  return parser.value();
}

test.each([
  ["#{1 #{2 3}}", "#{#{3 2} 1}"],
  ["{:a 1, :b 2}", "{:b 2, :a 1}"],
  ["#:x{:a 1}", "{:x/a 1}"],
  ["(1 2)", "[1 2]"],
  ["5N", "5"],
  ["0x1F", "31"],
  ["-017", "-15"],
  ["2/4", "1/2"],
  ["1e3", "1000.0"],
  ['#inst "2025-01-01T01:00:00+01:00"', '#inst "2025-01-01T00:00:00.000-00:00"'],
  ['#uuid "0000000A-0000-0000-0000-000000000001"', '#uuid "0000000a-0000-0000-0000-000000000001"'],
])("%s is %s", (one, other) => expect(read(one)).toEqual(read(other)));

test.each([
  [":a", '"a"'],
  ['":a"', ":a"],
  ["1", "1.0"],
  ["#{1 2}", "[1 2]"],
  ["{:a 1}", '{"a" 1}'],
  ["9007199254740993", "9007199254740992"],
  ['#inst "2025-01-01T00:00:00.000000001Z"', '#inst "2025-01-01T00:00:00Z"'],
])("%s is not %s", (one, other) => expect(read(one)).not.toEqual(read(other)));
