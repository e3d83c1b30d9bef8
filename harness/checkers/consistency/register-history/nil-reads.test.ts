import { expect, test } from "vitest";
import { History } from "../../../core/history/history.ts";
import { NEMESIS } from "../../../core/ids.ts";
import { withoutNilReads } from "./nil-reads.ts";

const historyOf = (...lines) =>
  new History(
    lines.map(([process, type, f, value], index) => ({
      index,
      time: index,
      process,
      type,
      f,
      value,
    })),
  );

const NIL_READ = [
  [0, "invoke", "read", null],
  [NEMESIS, "info", "kill", null],
  [0, "ok", "read", null],
];

test("skips and reports a read of nil if the registers never hold nil", () => {
  const { ops, facts } = withoutNilReads(historyOf(...NIL_READ), 0);
  expect(ops).toMatchObject([
    { type: "invoke" },
    { process: NEMESIS, f: "kill", value: null },
    { type: "fail", error: "nil-read" },
  ]);
  expect(facts.setAside).toMatchObject([{ what: "read of nil", count: 1, firstLine: 3 }]);
});

test.each([
  ["they begin with it", null, []],
  ["somebody writes it", 0, [[1, "invoke", "write", null]]],
  ["somebody swaps it in", 0, [[1, "invoke", "cas", [0, null]]]],
  ["they may be no registers", 0, [[1, "invoke", "txn", []]]],
])("a read of nil is checked normally if %s", (_, initial, more) => {
  const history = historyOf(...NIL_READ, ...more);
  expect(withoutNilReads(history, initial)).toBe(history);
});
