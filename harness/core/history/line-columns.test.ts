import fc from "fast-check";
import { expect, test } from "vitest";
import { History } from "./history.ts";
import { LineColumns } from "./line-columns.ts";

const json = fc.constantFrom(null, 0, 1, 300, -1, 0.5, "", "1", [1], [[1]], { a: 1 });
const line = fc.record(
  {
    process: fc.constantFrom(0, 1, 2 ** 40, "nemesis"),
    type: fc.constantFrom("ok", "fail", "info"),
    key: json,
    value: json,
    node: fc.constantFrom("n1", ""),
    error: json,
    observed: json,
  },
  { requiredKeys: ["process", "type", "value"], noNullPrototype: true },
);

/** Each client's lines alternate between an invocation and a completion. */
function opsOf(lines) {
  const open = new Set();
  return lines.map((own, index) => {
    const invokes = own.process !== "nemesis" && !open.delete(own.process);
    if (invokes) open.add(own.process);
    return {
      ...own,
      index,
      time: index * 1e12,
      f: `f${own.process}`,
      ...(invokes && { type: "invoke" }),
    };
  });
}

function columnsOf(ops) {
  const columns = new LineColumns(1);
  for (const op of ops) columns.append(op.time, op);
  return columns;
}

test("a history in columns has the lines and operations that were appended", () => {
  fc.assert(
    fc.property(fc.array(line, { maxLength: 30, size: "max" }), fc.nat(30), (lines, end) => {
      const ops = opsOf(lines).slice(0, end);
      const operations = ops.flatMap((invoke) => {
        const next = ops.find((op) => op.process === invoke.process && op.index > invoke.index);
        return invoke.type === "invoke" ? { invoke, completion: next ?? null } : [];
      });
      const history = new History(columnsOf(opsOf(lines))).before(end);
      expect(history.operationsWhere(() => true)).toEqual(operations);
      expect(ops.map(({ index }) => history.columns.rowOf(index))).toEqual(
        ops.map((op) => operations.findIndex((it) => it.invoke === op || it.completion === op)),
      );
      expect(history.nemesisOps).toEqual(ops.filter(({ process }) => process === "nemesis"));
      expect(history.ops).toStrictEqual(ops);
      expect(history.operations).toEqual(operations);
    }),
    { numRuns: 50 },
  );
});

test("each line has one identity, a copy of the history has the lines, and later lines are not part of it", () => {
  const lines = [0, "nemesis", 0].map((process) => ({ process, type: "info", value: null }));
  const ops = opsOf(lines);
  const columns = columnsOf(ops);
  const history = new History(columns);
  columns.append(9e12, ops[1]);
  expect(history.nemesisOps.map((op) => history.ops.indexOf(op))).toEqual([1]);
  expect(history.operations[0].completion).toBe(history.ops[2]);
  expect({ ...history }.ops).toEqual(ops);
});
