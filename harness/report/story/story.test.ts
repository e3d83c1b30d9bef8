import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { runData } from "../testing/run-fixture.ts";
import { storyOf } from "./story.ts";
import { storyLines } from "./story-lines.ts";

const MS = 1_000_000;

/** A run whose lines are 100 ms apart. */
function failed(lines, finding, messages) {
  const ops = lines.map((it, index) => ({ index, time: index * 100 * MS, value: null, ...it }));
  const checkers = { check: { valid: false, findings: [{ anomaly: "lost", ...finding }] } };
  return { ...runData(new History(ops), { valid: false, checkers }), messages };
}

const operation = (process, f, value, result = value) => [
  { process, type: "invoke", f, value },
  { process, type: "ok", f, value: result, node: "api1" },
];
const nemesis = (f, value) => ({ process: "nemesis", type: "info", f, value });
const fault = (name, node) =>
  [
    ["start", "installed"],
    ["stop", "healed"],
  ].map(([phase, outcome]) =>
    nemesis(name, {
      fault: name,
      phase,
      outcome,
      target: "one",
      nodes: [node],
      description: "hit",
      evidence: null,
    }),
  );
const told = (data, rows = 13) =>
  storyLines(storyOf(data, rows)).map((it) => it.trim().replace(/ +/g, " "));

test("a lost job on real nodes is told as its submission, the kill after it, and one final read", () => {
  const lines = [
    ...["kill", "pause", "clock", "kill"].flatMap((name) => fault(name, "worker2")),
    ...Array.from({ length: 10 }, (_, id) => operation(0, "submit", id + 10)).flat(),
    ...fault("kill", "worker1"),
    nemesis("final-phase", { note: "final-phase" }),
    ...[0, 1, 2].flatMap((process) => operation(process, "finished", null, [10])),
  ];
  expect(told(failed(lines, { message: "Job 19 never ran", ops: [31, 33, 35] }))).toEqual([
    "2.600 s api1 submit 19 → ok",
    "2.800 s worker1 killed, restarted after 100 ms",
    "3.500 s api1 finished → [10]",
  ]);
});

test("a race has a column for each request, without the polls and the line that all statements share", () => {
  const [first, second] = [0, 1].map((process) => operation(process, "buy", process));
  const lines = [first[0], second[0], first[1], second[1]];
  const frames = [1, 2, 3, 4].map((line) => ({
    file: "api.ts",
    line,
    isInPackage: false,
    code: [],
    firstLine: line,
  }));
  const statement = (type, line, request) => ({
    kind: "sent",
    lane: "api1",
    to: "db1",
    type,
    detail: "x",
    stack: [0, line - 1],
    request,
  });
  const events = [
    ...[0, 1].map((index) => ({ kind: "called", lane: `p${index}`, op: { index } })),
    ...Array.from({ length: 20 }, () => statement("DELETE", 4)),
    ...[
      statement("SELECT", 2, 0),
      statement("SELECT", 2, 1),
      statement("UPDATE", 3, 1),
      statement("UPDATE", 3, 0),
    ],
  ].map((event, id) => ({ ...event, id, atUs: 150_000 + id }));
  const receipts = events.map(({ atUs, id }) => ({
    kind: "received",
    lane: "db1",
    sent: id,
    id: id + 100,
    atUs,
  }));
  const data = failed(
    lines,
    { message: "Oversold", ops: [0, 1, 2, 3] },
    { events: [...events, ...receipts], frames },
  );
  expect(told(data).map((it) => it.replace(/^.* s api1 /, ""))).toEqual([
    "buy 0 → ok",
    "│ buy 1 → ok",
    "SELECT x api.ts:2",
    "│ SELECT x api.ts:2",
    "│ UPDATE x api.ts:3",
    "UPDATE x api.ts:3",
  ]);
  expect(told(data, 3)).toHaveLength(3);
});

test("only a sync that the end of the process interrupted is said to never finish", () => {
  const file = (type, detail) => ({
    kind: "local",
    lane: "api1",
    of: "file",
    type,
    detail,
    stack: [0],
    request: 0,
  });
  const events = [
    { kind: "called", lane: "p0", op: { index: 0 } },
    file("start of fsync", "slow"),
    file("start of fsync", "fast"),
    file("fsync", "fast"),
    { kind: "ended", lane: "api1", why: null },
  ].map((event, id) => ({ ...event, id, atUs: 50_000 + id }));
  const data = failed(
    operation(0, "add", 1),
    { message: "Lost", ops: [0, 1] },
    { events, frames: [{ file: "api.ts", line: 1, isInPackage: false, code: [], firstLine: 1 }] },
  );
  expect(told(data).filter((it) => it.includes("fsync"))).toEqual([
    "#1 0.050 s api1 start of fsync slow (never finishes) api.ts:1",
    "#2 0.050 s api1 start of fsync fast api.ts:1",
  ]);
});

test("a statement that a fault of the database interrupted is told, and marked", () => {
  const lines = [...operation(0, "submit", 1), ...fault("reset", "db1"), ...operation(0, "read")];
  const insert = (atUs, detail) => ({
    kind: "sent",
    lane: "worker1",
    to: "db1",
    type: "INSERT",
    detail,
    stack: [0],
    atUs,
  });
  const events = [
    insert(190_000, "INTO charges [a]"),
    { kind: "received", lane: "db1", sent: 0, atUs: 191_000 },
    insert(350_000, "INTO receipts [b]"),
    { kind: "received", lane: "db1", sent: 2, atUs: 351_000 },
    {
      kind: "sent",
      lane: "db1",
      to: "worker1",
      type: "OK",
      detail: "",
      answers: [2],
      atUs: 352_000,
    },
    { kind: "received", lane: "worker1", sent: 4, atUs: 353_000 },
  ].map((event, id) => ({ ...event, id }));
  const frames = [{ file: "worker.ts", line: 1, isInPackage: false, code: [], firstLine: 1 }];
  const data = failed(lines, { message: "Twice", ops: [0, 1, 4, 5] }, { events, frames });
  expect(told(data).filter((it) => it.includes("INSERT"))).toEqual([
    "#0 0.190 s worker1 INSERT INTO charges [a] (no response) worker.ts:1",
  ]);
});

test("a run without a violation has no story", () => {
  expect(storyOf(runData(new History([]), {}), 13)).toBeNull();
});
