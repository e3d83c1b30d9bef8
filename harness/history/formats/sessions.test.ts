import { expect, test } from "vitest";
import { lineOf } from "../../core/history/op.ts";
import { historyIn } from "../reading/read-history.ts";

const read = (text) => historyIn(text, "some.file");
const ends = (text) =>
  read(text)
    .ops.filter(({ type }) => type !== "invoke")
    .map((op) => [op.process, op.type, op.value, lineOf(op)]);

test("tutorial: one history in the formats of PolySI, AWDIT and dbcop", () => {
  const expected = [
    [0, "ok", [["w", "x", 1]]],
    [
      1,
      "ok",
      [
        ["r", "x", 1],
        ["r", "y", null],
      ],
    ],
  ];
  const event = (kind, variable, version) => ({ [kind]: { variable, version } });
  const transaction = (...events) => ({ events, committed: true });
  const sessions = [
    [transaction(event("Write", "x", 1))],
    [transaction(event("Read", "x", 1), event("Read", "y", null))],
  ];
  const short = JSON.stringify(sessions)
    .replaceAll(/{"Read":{"variable":("."),"version":(\w+)}}/g, '["r",$1,$2]')
    .replaceAll(/{"Write":{"variable":("."),"version":(\w+)}}/g, '["w",$1,$2]');
  for (const text of [
    "// a session\n[x:=1]\n---\n[x==1 y==?]\n",
    JSON.stringify(sessions),
    short,
    JSON.stringify({ params: { id: 0 }, info: "[{", data: sessions }, null, 2),
  ])
    expect(ends(text).map((end) => end.slice(0, 3))).toEqual(expected);
  const numbered = JSON.parse(
    JSON.stringify(expected).replaceAll('"x"', "7").replaceAll('"y"', "8"),
  );
  for (const text of [
    "w(7,1,0,0)\nr(7,1,1,1)\nr(8,0,1,1)",
    "w 7 1\n=====\nr 7 1\nr 8 0\n",
    "w(7,1,3,12)\r\nr(7,1,9,4)\r\nr(8,0,9,4)\r\n",
  ])
    expect(ends(text).map((end) => end.slice(0, 3))).toEqual(numbered);
});

test("aborted transactions fail, and each transaction has its first line", () => {
  const aborted = [["w", 1, 5]];
  const committed = [["r", 1, 5]];
  expect(ends("w(1,5,0,-1)\n\nr(1,5,2,0)\n")).toEqual([
    [0, "ok", committed, 3],
    [1, "fail", aborted, 1],
  ]);
  expect(ends("[y:=5]!\n---\n\n[y==5]")).toMatchObject([
    [0, "fail", [["w", "y", 5]], 1],
    [1, "ok", [["r", "y", 5]], 4],
  ]);
});

test("a read of 0 becomes null, unless 0 was written", () => {
  expect(ends("r(1,0,0,0)\nw(2,0,1,1)\nr(2,0,2,2)")).toEqual([
    [0, "ok", [["r", 1, null]], 1],
    [1, "ok", [["w", 2, 0]], 2],
    [2, "ok", [["r", 2, 0]], 3],
  ]);
});

test.each([
  ["r(1,0,0,0)\nr(1,0,0)", "some.file:2: r(1,0,0)"],
  ["r(1,0,0,0)\nr(1,0,0,-2)", "some.file:2: r(1,0,0,-2)"],
  ["[x:=1]\n[x=1]", "some.file:2: [x=1]"],
  ['[[{"events":[],"committed":true},\n{"events":[["x",1,1]],"committed":true}]]', "some.file:2: "],
  ['[[\n{"events":[]}]]', "some.file:2: not a transaction"],
  ['[[\n{"events":[],"committed":true}', "some.file:2: the text ends before"],
])("errors name the line: %j", (text, message) => {
  expect(() => read(text)).toThrow(message);
});
