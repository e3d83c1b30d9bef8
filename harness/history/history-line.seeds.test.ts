import fc from "fast-check";
import { expect, test } from "vitest";
import type { Op } from "../core/history/op.ts";
import { formatFirstOp, formatOp, opSchema, parseHistoryLine } from "./history-line.ts";

const FIRST: Op = { index: 0, time: 0, process: 3, type: "invoke", f: "read", value: null };

test("tutorial: a line is an operation as JSON, and must follow on the one before", () => {
  const op = parseHistoryLine(formatOp({ ...FIRST, index: 1 }), "h.jsonl", 2, FIRST);
  expect(op).toEqual({ ...FIRST, index: 1 });
});

test.each([
  ["not JSON", "{nope}", /h\.jsonl:2: not a history line.*\n {2}\{nope\}/],
  [
    "an unknown type",
    '{"index":9,"time":1,"process":1,"type":"okay","f":"read"}',
    /h\.jsonl:2: .*type: /,
  ],
  [
    "a negative time",
    '{"index":9,"time":-1,"process":1,"type":"ok","f":"read"}',
    /h\.jsonl:2: .*time: /,
  ],
  [
    "an index that does not grow",
    '{"index":0,"time":1,"process":1,"type":"ok","f":"read"}',
    /h\.jsonl:2: .*index 0 does not come after index 0/,
  ],
])("%s is refused with file, line and value", (_, line, message) => {
  expect(() => parseHistoryLine(line, "h.jsonl", 2, FIRST)).toThrow(message);
});

test("the fast path agrees with the schema", () => {
  const natural = fc.oneof(fc.nat(5), fc.constantFrom(-1, 1.5, 2 ** 53, "1", null));
  const name = fc.constantFrom("invoke", "ok", "fail", "info", "okay", "", "__proto__", 1, null);
  const line = fc.record(
    {
      index: natural,
      time: natural,
      type: name,
      f: name,
      node: name,
      process: fc.oneof(natural, fc.constant("nemesis")),
      key: fc.jsonValue(),
      value: fc.jsonValue(),
      error: fc.jsonValue(),
      observed: fc.jsonValue(),
      more: fc.jsonValue(),
    },
    { requiredKeys: [] },
  );
  const plain = fc.record(
    { index: fc.nat(), time: fc.nat(), process: fc.nat(), value: fc.jsonValue() },
    { requiredKeys: ["index", "time", "process"] },
  );
  const mixed = fc
    .tuple(line, plain, fc.boolean())
    .map(([any, sound, isSound]) => (isSound ? { ...any, type: "ok", f: "read", ...sound } : any));
  fc.assert(
    fc.property(mixed, (value) => {
      const text = JSON.stringify(value);
      const expected = opSchema.safeParse(JSON.parse(text));
      const parse = () => parseHistoryLine(text, "h.jsonl", 1, undefined);
      if (expected.success) expect(parse()).toEqual(expected.data);
      else expect(parse).toThrow(/h\.jsonl:1: not a history line/);
    }),
    { numRuns: 2_000 },
  );
});

test("the schema version is in the first line, and not in the operation", () => {
  const line = formatFirstOp(FIRST);
  expect(JSON.parse(line).schema).toBe(1);
  expect(parseHistoryLine(line, "h.jsonl", 1, undefined)).toEqual(FIRST);
});

test("a history from a newer version is reported as such", () => {
  const line = JSON.stringify({ ...FIRST, schema: 2 });
  expect(() => parseHistoryLine(line, "h.jsonl", 1, undefined)).toThrow(
    "h.jsonl has schema 2; this version reads 1",
  );
});
