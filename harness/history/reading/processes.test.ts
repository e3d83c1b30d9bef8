import { expect, test } from "vitest";
import { historyIn } from "./read-history.ts";

const line = (process, type, value) =>
  `{${process === null ? "" : `:process ${process}, `}:type :${type}, :f :write, :value ${value}}`;
const read = (...lines) => historyIn(lines.join("\n"), "some.file");
const processes = (history) => history.ops.map(({ process }) => process);

test("tutorial: processes can be names or numbers of any size", () => {
  const [one, two] = ["1700000000000000001", "1700000000000000002"];
  const history = read(line(3, "invoke", 1), line(one, "invoke", 2), line(two, "invoke", 3));
  expect(processes(history)).toEqual([3, 4, 5]);
  expect(processes(read(line(":a", "ok", 1), line('"b"', "ok", 2)))).toEqual([0, 1, 0, 1]);
});

test("a process that does not start with an invocation is skipped and reported", () => {
  const history = read(line(0, "invoke", 1), line(":monitor", "info", 5), line(0, "ok", 1));
  expect(processes(history)).toEqual([0, 0]);
  expect(history.facts.setAside).toMatchObject([{ what: "line of process monitor", firstLine: 2 }]);
});

test("lines without a process belong to one client, unless they overlap", () => {
  const [invoke, ok] = [line(null, "invoke", 1), line("nil", "ok", 1)];
  const history = read(invoke, ok);
  expect(processes(history)).toEqual([0, 0]);
  expect(history.facts.setAside).toMatchObject([{ what: "line without a process", count: 2 }]);
  expect(() => read(invoke, invoke, ok, ok)).toThrow(
    "some.file:2: this line has no process, and the operation on line 1 has not completed",
  );
});
