import { describe, expect, it } from "vitest";
import { UsageError } from "../../core/errors.ts";
import { formatOf, historyIn } from "./read-history.ts";

function read(text: string, format: string, keyIn?: "value" | "field") {
  return historyIn(text, "some.file", { format, keyIn }).ops;
}

describe("third-party histories", () => {
  it("reads EDN as one vector, as a list and as one map a line", () => {
    const maps = [
      '{:process 0, :type :invoke, :f :write, :value [1 "a;b"], :time 5} ; a comment )',
      "#jepsen.history.Op{:process 0 :type :ok, :f :write, :value nil, :time 7}",
    ];
    const ops = [
      { index: 0, time: 5, process: 0, type: "invoke", f: "write", value: [1, "a;b"] },
      { index: 1, time: 7, process: 0, type: "ok", f: "write", value: null },
    ];
    expect(read(maps.join("\n"), "edn")).toEqual(ops);
    expect(read(`[${maps.join("\n")}\n]`, "edn")).toEqual(ops);
    expect(read(`; from Knossos\n(${maps.join("\n")})`, "edn")).toEqual(
      ops.map((op, at) => ({ ...op, line: at + 2 })),
    );
  });

  it("knows the keys of maps by their namespace", () => {
    const text = "{:process 0 :type :invoke :f :write :value #:x{:a 1, :_/b 2, :y/c 3, 4 5}}";
    const whole = "{:process 0 :type :invoke :f :write :value {4 5, :b 2, :y/c 3, :x/a 1}}";
    expect(read(text, "edn")).toEqual(read(whole, "edn"));
  });

  it("takes times in quotes, as Protocol Buffers write them", () => {
    const line = (time: string, type: string) =>
      `{"time":"${time}","process":0,"type":"${type}","f":"write","value":1}\n`;
    const text = line("1735689600000000001", "invoke") + line("1735689600000000009", "ok");
    expect(read(text, "jsonl").map(({ time }) => time)).toEqual([0, 8]);
  });

  it.each([
    [
      '{"index":4,"process":0,"type":"invoke","f":"read"}\n{"index":3,"process":0,"type":"ok","f":"read"}',
      "jsonl",
    ],
    [
      '[{"index":4,"process":0,"type":"invoke","f":"read"},\n{"index":4,"process":0,"type":"ok","f":"read"}]',
      "json",
    ],
    [
      "{:type :invoke, :f :read, :process 0, :index 4}\n{:type :ok, :f :read, :process 0, :index 3}",
      "edn",
    ],
    [
      "#op.Op{:type :invoke :f :read :value 1.5 :index 4}\n#op.Op{:type :ok :f :read :value 1.5 :index 3}",
      "edn",
    ],
  ])("refuses operations that are not in the order of their indexes: %j", (text, format) => {
    expect(() => read(text, format)).toThrow(/^some\.file:2: index . does not come after index 4/);
  });

  it("rounds no fractions", () => {
    const [one, two] = ["1700000000.123456789", "1700000000.123456788"];
    const json = (value: string) => `{"process":0,"type":"invoke","f":"write","value":${value}}`;
    const edn = (value: string) => `{:process 0 :type :invoke :f :write :value ${value}}`;
    expect(read(json(one), "jsonl")).not.toEqual(read(json(two), "jsonl"));
    expect(read(edn(one), "edn")).toEqual(read(json(one), "jsonl"));
  });

  it("skips and reports a truncated last line of EDN, as for JSON", () => {
    const whole = "{:process 0, :type :invoke, :f :read}\n";
    const torn = "{:process 0, :type :ok, :f :re";
    const { facts, ops } = historyIn(whole + torn, "some.file");
    expect(ops).toHaveLength(1);
    expect(facts.setAside).toMatchObject([{ what: "truncated line", firstLine: 2 }]);
    expect(() => historyIn(`${whole}${torn}\n${whole}`, "some.file")).toThrow("some.file:2: ");
  });

  it("takes independent keys out of the values", () => {
    const text = '[{:process 0 :type :invoke :f :cas :value ["k" [1 2]]}]';
    expect(read(text, "edn", "value")).toMatchObject([{ key: "k", value: [1, 2] }]);
    expect(() => read("{:process 0 :type :invoke :f :read :value 3}", "edn", "value")).toThrow(
      "some.file:1: value 3 is not [key value]",
    );
  });

  it("sees the keys of versioned registers", () => {
    const text = "{:process 0 :type :invoke :f :read :value [7 [nil nil]]}";
    expect(read(text, "edn")).toMatchObject([{ key: 7, value: [null, null] }]);
  });

  it("asks where keys are when a cas can be read in two ways", () => {
    const text = `{:process 0 :type :invoke :f :write :value [1 5]}
{:process 0 :type :ok :f :write :value [1 5]}
{:process 0 :type :invoke :f :cas :value [1 [5 6]]}`;
    expect(() => historyIn(text, "some.file")).toThrow("some.file:3: every value is a pair");
    expect(read(text, "edn", "value")[2]).toMatchObject({ key: 1, value: [5, 6] });
  });

  it("keeps long process numbers distinct in logs", () => {
    const line = (digit: number) => `900719925474099${digit}\t:invoke\t:read\tnil\n`;
    expect(read(line(2) + line(3), "jepsen-log")).toMatchObject([{ process: 0 }, { process: 1 }]);
  });

  it("reads the log lines that Jepsen prints", () => {
    const text = `INFO  jepsen.util - 3\t:invoke\t:cas\t[0 nil]
WARN  jepsen.core - something else
	at a.stack.trace(Of.java:3)
INFO  jepsen.util - 3\t:fail\t:cas\t[0 nil]
INFO  jepsen.util - 3\t:invoke\t:write\t4
INFO  jepsen.util - 3\t:info\t:write\t:timed-out\n`;
    expect(read(text, "jepsen-log")).toEqual([
      { index: 0, time: 0, process: 3, type: "invoke", f: "cas", value: [0, null] },
      {
        index: 1,
        time: 1,
        process: 3,
        type: "fail",
        f: "cas",
        value: [0, null],
        error: "precondition-failed",
        line: 4,
      },
      { index: 2, time: 2, process: 3, type: "invoke", f: "write", value: 4, line: 5 },
      {
        index: 3,
        time: 3,
        process: 3,
        type: "info",
        f: "write",
        value: 4,
        error: "timed-out",
        line: 6,
      },
    ]);
  });

  it("reads Porcupine's key-value files", () => {
    const text = '{:process 0, :type :invoke, :f :append, :key "0", :value "x 0 0 y"}';
    expect(read(text, "porcupine")).toMatchObject([{ f: "append", key: "0", value: "x 0 0 y" }]);
  });

  it("reads AWDIT's sessions of transactions", () => {
    const text = "w 0 0\nw 1 5\n-----\nw 0 2\n=====\nr 0 0\nr 2 0\nr 9007199254740993 1\n";
    const txn = { f: "txn" };
    expect(read(text, "awdit")).toMatchObject([
      {
        ...txn,
        index: 0,
        process: 0,
        type: "invoke",
        value: [
          ["w", 0, 0],
          ["w", 1, 5],
        ],
      },
      { ...txn, index: 1, process: 1, type: "invoke" },
      { ...txn, index: 2, process: 0, type: "ok" },
      {
        ...txn,
        index: 3,
        process: 1,
        type: "ok",
        value: [
          ["r", 0, 0],
          ["r", 2, null],
          ["r", { "#exact": "9007199254740993" }, 1],
        ],
      },
      { ...txn, index: 4, process: 0, type: "invoke", value: [["w", 0, 2]] },
      { ...txn, index: 5, process: 0, type: "ok" },
    ]);
  });

  it.each([
    ["[{:process 0\n :type :invoke", "edn", "some.file:1: unclosed '['"],
    ["{:type :ok}\n{:type :ok}}", "edn", "some.file:2: unmatched '}'"],
    ["\n\n{:process 0 :type :okay :f :read}", "edn", "some.file:3: type: "],
    ["\n17", "edn", "some.file:2: an operation must be a map"],
    ['{:process 0 :value "abc}', "edn", "some.file:1: unterminated string"],
    ["[{:type :ok}\n#_", "edn", "some.file:1: unclosed '['"],
    ["#_".repeat(2_000), "edn", "some.file:1: values nested more than 1000 deep"],
    ["hello", "jepsen-log", "some.file: no operations found"],
    ["a - 1\t:invoke\t:cas\t[1 2\n", "jepsen-log", "some.file:1: not an operation: a - 1"],
    [
      "{:process 0 :type :invoke :f :read}",
      "porcupine",
      "some.file:1: the operation is 'read' without a key",
    ],
    ["w 0 1\n\nr 0 -1", "awdit", "some.file:3: r 0 -1"],
  ])("names file and line of what it cannot read: %j", (text, format, message) => {
    expect(() => read(text, format)).toThrow(UsageError);
    expect(() => read(text, format)).toThrow(message);
  });

  it.each([
    ['{"index":0,"time":0,"process":0,"type":"invoke","f":"read","value":null}', "jsonl"],
    ["; comment\n\n[{:process 4, :type :invoke}", "edn"],
    ["({:type :invoke, :f :write}", "edn"],
    ["#jepsen.history.Op{:process 0, :type :invoke}", "edn"],
    ['{:process 0, :type :invoke, :f :append, :key "0"}', "porcupine"],
    ["{:process 0, :type :invoke, :f :append, :value [[:append 1 2]]}", "edn"],
    ["INFO x\nINFO  jepsen.util - 0\t:invoke\t:read\tnil", "jepsen-log"],
    ["\nw 0 0\nw 1 1\n=====\nw 0 2", "awdit"],
    ["", "jsonl"],
  ])("guesses the format of %j", (text, format) => {
    expect(formatOf(text, "some.file", undefined).name).toBe(format);
  });
});
