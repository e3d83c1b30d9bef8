import { expect, test } from "vitest";
import { onSharedRows } from "./shared-rows.ts";
import { storyLines } from "./story-lines.ts";
import { TraceIndex } from "./trace-index.ts";
import { unansweredSteps } from "./unanswered.ts";

const frames = ["fs-extra/lib/move.js", "@cms/storage/lib/save.js", "cms/launcher.js"].map(
  (file) => ({ file, line: 7, isInPackage: true }),
);
const sent = (type, detail) => ({ kind: "sent", lane: "n1", to: "db1", type, detail, stack: [1] });

test("cites the package that issued a call, and neither its helper nor the launcher", () => {
  expect(new TraceIndex({ events: [], frames }).codeOf([0, 1, 2]).frames).toEqual([frames[1]]);
});

test("finds the statements on the row that two operations wrote", () => {
  const steps = [0, 1].flatMap((operation) =>
    [
      sent("SELECT", "* FROM settings WHERE id = $1 [1]"),
      sent("SELECT", "* FROM stock WHERE item = $1 [5]"),
      sent("UPDATE", `carts SET n = $1 WHERE id = $2 [1, ${operation}]`),
      sent("UPDATE", `"stock" SET n = $1 WHERE id = $2 [${operation}, 9]`),
    ].map((it, at) => ({ step: { operation }, event: { ...it, id: 10 * operation + at } })),
  );
  expect(onSharedRows(steps)).toEqual(new Set([1, 3, 11, 13]));
});

test("names a call that hangs on a half-open connection, unless the caller has exited", () => {
  const remarksAfterEndOf = (lane) => {
    const events = [
      sent("BRPOP", "jobs 0"),
      { kind: "ended", lane },
      { kind: "started", lane },
    ].map((it, id) => ({ ...it, id, atUs: id * 30e6 }));
    const steps = unansweredSteps(events, new TraceIndex({ events, frames }), Infinity);
    return steps.map(({ remarks }) => remarks[0].text);
  };
  expect(remarksAfterEndOf("db1")).toEqual([expect.stringContaining("half-open")]);
  expect(remarksAfterEndOf("n1")).toEqual([]);
});

test.each([80, 120])("a story fits %i columns and keeps the line of code", (width) => {
  const step = { atUs: 0, event: 1, who: "n1", text: "x".repeat(200), remarks: [], operation: 1 };
  const [line] = storyLines({ race: [0, 1], steps: [{ ...step, frames: [frames[1]] }] }, width);
  expect(line).toHaveLength(width);
  expect(line).toMatch(/save\.js:7$/);
});
