import { expect, test } from "vitest";
import { historyIn } from "../reading/read-history.ts";

const operations = [
  { process: 0, type: "invoke", f: "write", value: '"}]' },
  { process: 0, type: "ok", f: "write", value: '"}]' },
];

test.each([
  ["an array on one line", JSON.stringify(operations), [1, 1]],
  [
    "an array with a line each",
    `[\n${operations.map((op) => JSON.stringify(op)).join(",\n")}\n]`,
    [2, 3],
  ],
  ["an array with many lines each", JSON.stringify(operations, null, 2), [2, 8]],
  [
    "objects with many lines each",
    operations.map((op) => JSON.stringify(op, null, 2)).join("\n"),
    [1, 7],
  ],
])("%s is read with its lines", (_, text, lines) => {
  const { ops } = historyIn(text, "some.file");
  expect(ops).toMatchObject(operations);
  expect(ops.map(({ index, line = index + 1 }) => line)).toEqual(lines);
});

test.each([
  ['[{"process":0,"type":"invoke","f":"read"},\n7]', "some.file:2: 7]"],
  ['[{"process":0,"type":"invoke","f":"read"},\n{"proc', "some.file:2: the text ends before"],
  ['[\n{"process":0,"type":"invoke","f":"read",}]', "some.file:2: "],
  ['[\n{"process":0,"type":"okay","f":"read"}]', "some.file:2: type: "],
])("errors name the line: %j", (text, message) => {
  expect(() => historyIn(text, "some.file")).toThrow(message);
});

test("a malformed last line does not count as truncated", () => {
  const line = '{"process":0,"type":"invoke","f":"read"}\n';
  for (const torn of ['{"process":0,"value":"}', '{"a":{"b":[1]}', "\0\0"])
    expect(historyIn(line + torn, "some.file").facts.setAside).toMatchObject([{ firstLine: 2 }]);
  for (const wrong of ['{"process":0,"type":"ok","f":"read",}', "$ ls"])
    expect(() => historyIn(line + wrong, "some.file")).toThrow("some.file:2: not a history line");
});

test("values of any depth are read or refused", () => {
  const nested = (depth) =>
    `{"process":0,"type":"invoke","f":"write","value":${"[".repeat(depth)}${"]".repeat(depth)}}\n`;
  expect(historyIn(nested(900), "some.file").ops).toHaveLength(1);
  for (const text of [nested(50_000), `[${nested(50_000)}]`])
    expect(() => historyIn(text, "some.file")).toThrow("some.file:1: values nested more than 1000");
});

test("an unrelated map is not a history", () => {
  expect(() => historyIn("{:valid? true}", "results.edn")).toThrow(
    "results.edn:1: cannot detect the history format from: {:valid? true}",
  );
});
