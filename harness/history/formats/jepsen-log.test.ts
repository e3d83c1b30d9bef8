import { expect, test } from "vitest";
import { historyIn } from "../reading/read-history.ts";

const read = (text) => historyIn(text, "some.file");

/** The prefixes that `log4j` and `logback` add to Jepsen's output. */
const today = (seconds, thread, says) =>
  `2025-03-01 10:00:0${seconds},000{GMT}\tINFO\t[jepsen ${thread}] jepsen.util: ${says}\n`;

test("tutorial: a log is read like the history.txt of the same test", () => {
  const operations = [
    "0\t:invoke\t:txn\t[[:append :x 1] [:r :y nil]]",
    ":nemesis\t:info\t:start-partition\t:majority",
    "0\t:info\t:txn\t[[:append :x 1] [:r :y nil]]\tindeterminate: Read timed out",
    "5\t:invoke\t:read\tnil",
    '5\t:fail\t:read\tnil\t[:not-found "etcdserver: key"]',
  ];
  const log = read(
    `${today(0, "main", "Test version 1\n{:nodes [:n1]\n :op {:process 0 :type :invoke :f :read}}")}${operations
      .map((each, at) => today(at + 1, "worker 0", each))
      .join("java.net.SocketTimeoutException: connect timed out\n\tat a.B.c(B.java:1)\n")}`,
  );
  const text = read(`${operations.join("\n")}\n`);
  expect(text.ops).toEqual([
    { index: 0, time: 0, process: 0, type: "invoke", f: "txn", value: TXN },
    {
      index: 1,
      time: 1,
      process: "nemesis",
      type: "info",
      f: "start-partition",
      value: "majority",
    },
    {
      index: 2,
      time: 2,
      process: 0,
      type: "info",
      f: "txn",
      value: TXN,
      error: "indeterminate: Read timed out",
    },
    { index: 3, time: 3, process: 5, type: "invoke", f: "read", value: null },
    {
      index: 4,
      time: 4,
      process: 5,
      type: "fail",
      f: "read",
      value: null,
      error: ["not-found", "etcdserver: key"],
    },
  ]);
  expect(log.ops.map(({ line, ...op }) => op)).toEqual(
    text.ops.map((op) => ({ ...op, time: op.index * 1e9 })),
  );
  expect(log.ops.map(({ line }) => line)).toEqual([4, 7, 10, 13, 16]);
  expect([log.facts.hasTimes, text.facts.hasTimes]).toEqual([true, false]);
});

const TXN = [
  ["append", ":x", 1],
  ["r", ":y", null],
];

const OLD = ["0\t:invoke\t:write\t1", "0\t:ok\t:write\t1", "1\t:invoke\t:read\tnil"];
const logged = OLD.map((each) => `INFO  jepsen.util - ${each}\n`).join("");

test.each([
  ["as a whole", `INFO  jepsen.core - Analyzing\n${logged}`, 3],
  ["as a whole, without a header", `INFO  jepsen.core - Analyzing\n${OLD.join("\n")}\n`, 3],
  [
    "in the parts of a report",
    "Not linearizable. Linearizable prefix was:\n1\t:invoke\t:read\t1\nwith pending operations:\n0\t:ok\t:write\t1\n",
    2,
  ],
])("operations repeated after the analysis are skipped and counted: %s", (_, again, count) => {
  const { facts, ops } = read(`${logged}${again}`);
  expect(ops).toHaveLength(3);
  expect(facts.setAside).toMatchObject([{ what: "repeated operation", count }]);
});

test("a log may begin with any number of other lines", () => {
  const setUp = today(0, "main", "Setting up n1").repeat(2_000);
  expect(read(setUp + today(1, "worker 0", OLD[0])).ops).toMatchObject([{ line: 2_001, value: 1 }]);
});

test("another run in the same file is refused", () => {
  const other = logged.replaceAll("write\t1", "write\t2");
  expect(() => read(`${logged}INFO  jepsen.core - Analyzing\n${other}`)).toThrow(
    "some.file:5: a second run starts here",
  );
});

test("identical operations without an analysis in between are both kept", () => {
  const twice = "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n".repeat(2);
  expect(read(twice).operations).toHaveLength(2);
});

test.each(["1\t:ok\t:re", "1\t:ok", "1\t:o", "1", "1\t:ok\t:read\t[1 2"])(
  "a last line that was cut short is left out and counted: %j",
  (half) => {
    const log = `${logged}INFO  jepsen.util - ${half}`;
    const { facts, ops } = read(log);
    expect(ops).toHaveLength(3);
    expect(facts.setAside).toMatchObject([{ what: "truncated line", firstLine: 4 }]);
    if (!half.includes(":ok")) return;
    const followed = `${log}\nINFO  jepsen.util - 0\t:invoke\t:read\tnil\n`;
    expect(() => read(followed).operations).toThrow("some.file:4: ");
  },
);

test.each(["1\t:ok\t:read\t", "\t:ok\t:read\t1", "１\t:ok\t:read\t1"])(
  "a line without its process or its value is no prose: %j",
  (damaged) => {
    expect(() => read(`${OLD.join("\n")}\n${damaged}\n`)).toThrow("some.file:4: not an operation");
  },
);

test("a number at the end of a file without a newline may be truncated", () => {
  const log =
    "0\t:invoke\t:write\t31\n0\t:ok\t:write\t31\n0\t:invoke\t:read\tnil\n0\t:ok\t:read\t3";
  expect(read(log).facts.setAside).toMatchObject([{ firstLine: 4, mayHide: true }]);
  for (const whole of [`${log}1`, `${log}\n`]) {
    expect(read(whole).ops).toHaveLength(4);
    expect(read(whole).facts.setAside).toEqual([]);
  }
});

test("a keyword in place of the value is the error, unless it was the value", () => {
  const ends = read(
    "0\t:invoke\t:write\t4\n0\t:info\t:write\t:timed-out\n1\t:invoke\t:write\t:a\n1\t:fail\t:write\t:a\n",
  ).ops.filter(({ type }) => type !== "invoke");
  expect(ends).toMatchObject([{ value: 4, error: "timed-out" }, { value: ":a" }]);
  expect(ends[1]).not.toHaveProperty("error");
});

test("a failed cas is a failed comparison only in old logs", () => {
  const failed = "0\t:invoke\t:cas\t[1 2]\n0\t:fail\t:cas\t[1 2]\n";
  expect(read(failed).ops[1]).not.toHaveProperty("error");
  expect(read(failed.replaceAll(/^/gm, "INFO  jepsen.util - ").trimEnd()).ops[1]).toMatchObject({
    error: "precondition-failed",
  });
});
