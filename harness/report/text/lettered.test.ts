import { expect, test } from "vitest";
import { renderFinding } from "../../core/verdicts/render.ts";
import { opRange, opRef, opRefs, text } from "../../core/verdicts/text.ts";
import { at, historyOf } from "../testing/synthetic-run.ts";
import { lettered } from "./lettered.ts";

const call = (f: string, from: number) => [
  { process: 0, f, value: null, type: "invoke" as const, time: at(from) },
  { process: 0, f, value: null, type: "ok" as const, time: at(from + 1) },
];
const history = historyOf([...call("write", 0), ...call("read", 2)]);

test.each([
  [text`the read at ${opRef(2)} began after ${opRef(0)}`, "the read at [B] began after [A]"],
  [text`was acknowledged (${opRef(1)})`, "was acknowledged (end of [A])"],
  [text`through ${opRefs([2, 0])}`, "through [B], [A]"],
  [text`T1 (process 8, ${opRange(2, 3)})`, "T1 (process 8, [B])"],
  [text`${opRef(2)} read "line 1" and write 0`, '[B] read "line 1" and write 0'],
  [text`not drawn: ${opRef(7)}, ${opRefs([0, 7])}`, "not drawn: line 8, lines 1, 8"],
])("references get the letters of the drawing: %#", (message, expected) => {
  const { messageParts } = renderFinding({ anomaly: "any", message, ops: [] }, history);
  const pieces = lettered(messageParts, history.operations);
  expect(pieces.map((part) => (part.letter ? `[${part.letter}]` : part)).join("")).toBe(expected);
});
