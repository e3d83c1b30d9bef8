import { expect, test } from "vitest";
import { historyIn } from "../reading/read-history.ts";

const CLEAN = `time,process,type,f,key,value
1,0,invoke,cas,007,"[1,2]"
2,0,ok,cas,007,
3,1,invoke,read,7,
4,1,ok,read,7,
`;
const read = (text, options = {}) => historyIn(text, "some.csv", options);
const withoutLines = (text) => read(text).ops.map(({ line, ...op }) => op);
const withDelimiter = (delimiter) => CLEAN.replace(/,(?!2\])/g, delimiter);

test("cells hold numbers, lists, text or nothing", () => {
  expect(read(CLEAN).ops).toMatchObject([
    { line: 2, time: 1, type: "invoke", f: "cas", key: "007", value: [1, 2] },
    { line: 3, type: "ok", value: [1, 2] },
    { line: 4, key: 7, value: null },
    { line: 5, key: 7, value: null },
  ]);
});

test.each([
  ["tabs", withDelimiter("\t")],
  ["semicolons", withDelimiter(";")],
  ["a sep= line", `sep=;\r\n${withDelimiter(";")}`],
  ["a byte-order mark", `\uFEFF${CLEAN}`],
  ["title rows", `Key, value and "time,,,\n,,,\n${CLEAN}`],
  ["empty rows and CRLF", CLEAN.replaceAll("\n", "\r\n,,,,,\r\n\r\n")],
  ["empty columns", CLEAN.replace(/^(.+)$/gm, ",$1,,")],
  ["a repeated header", CLEAN.replace("3,1", "time,process,type,f,key,value\n3,1")],
  ["quotes and spaces", CLEAN.replace(/,(invoke|ok),/g, ', "$1", ')],
  [
    "EDN in cells",
    withDelimiter("\t")
      .replace(/invoke|ok|cas|read/g, ":$&")
      .replace('"[1,2]"', "[1 2]"),
  ],
])("a table with %s is read like the clean one", (_, text) => {
  expect(withoutLines(text)).toEqual(withoutLines(CLEAN));
});

test("lines count title rows, empty rows and line breaks in cells", () => {
  const { facts, ops } = read(
    'Run 1\nprocess,type,f,note\n0,invoke,read,"a\r\nb"\n\n1,invoke,read,',
  );
  expect(ops.map(({ line }) => line)).toEqual([3, 6]);
  expect(facts.setAside).toMatchObject([
    { what: "row above the header" },
    { what: 'field "note"' },
  ]);
});

test("the values of get and put are strings", () => {
  expect(read("client,op,key,value,start,end\n0,put,a,1,1,2").ops[0].value).toBe("1");
});

test("columns with other names are found by their mappings", () => {
  const fields = { process: "who", type: "step", f: "what" };
  expect(read("who;step;what\n4;invoke;read", { fields }).ops).toMatchObject([{ process: 4 }]);
});

test.each([
  [CLEAN.replaceAll('"', ""), "some.csv:2: the row has 7 cells, but the header has 6"],
  [CLEAN.replace(']"', "]"), "some.csv:2: a quoted cell is not closed"],
  [CLEAN.replace("4,1", "1.7E+18,1"), "some.csv:5: 1.7E+18 in column"],
  [CLEAN.replace("ok,read,7,", 'ok,read,7,"1,500"'), "some.csv:5: 1,500 in column"],
  [CLEAN.replace("time", "key"), 'some.csv:1: two columns are named "key"'],
  [CLEAN.slice(0, -2), "some.csv:5: this successful read has no value field"],
  ["op;value;start;end\nwrite;2,5;990;1.010", "some.csv:2: the point in 1.010"],
  ["1,0,invoke,read,a,", "some.csv:1: no header row found"],
])("a damaged table is refused with the cause: %#", (text, message) => {
  expect(() => read(text)).toThrow(message);
});

test("a result column may hold both outcomes and values, and times may have a decimal comma", () => {
  const { ops } = read("op;value;result;start;end\nwrite;1;timeout;1,5;2\nread;;1;3;4");
  expect(ops).toMatchObject([{ time: 0 }, { type: "info" }, { time: 1.5e9 }, { value: 1 }]);
});
