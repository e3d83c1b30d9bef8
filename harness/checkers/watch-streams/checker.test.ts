import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { watchStreamsChecker } from "./checker.ts";

const op = (f, value, result = value) => [
  { process: 0, type: "invoke", f, key: "streams-1/", value },
  { process: 0, type: "ok", f, key: "streams-1/", value: result },
];
const nemesis = (f, value) => ({ process: "nemesis", type: "info", f, value });
const write = (revision) => op("write", [["k", "v"]], { revision, changes: [["k", "v"]] });
const poll = (from, response) =>
  op(
    "poll-watches",
    {},
    { opened: [{ id: from, prefix: "k", from }], responses: [{ id: from, ...response }] },
  );
const events = (...revisions) => ({ events: revisions.map((it) => [it, "k", "v"]) });
const check = (...lines) =>
  watchStreamsChecker().check(
    new History(lines.flat().map((it, index) => ({ ...it, index, time: index }))),
  );

const writes = [4, 5, 6].flatMap(write);
const gap = poll(4, events(4, 6));
const admin = [
  nemesis("compaction", null),
  nemesis("compaction", {
    fault: "compaction",
    phase: "start",
    outcome: "installed",
    nodes: ["n1"],
    description: "",
    target: "one",
  }),
];

test.each([
  [[writes, op("compact", 6), gap], "writes below a compaction"],
  [[writes, gap, op("compact", 6)], "writes"],
  [[writes, poll(1, { compacted: 6 }), gap], "writes below a compaction"],
  [[writes, gap, admin, poll(1, { compacted: 6 })], "writes"],
  [[writes, admin, gap], "writes below a compaction"],
  [[admin, writes, gap], "writes"],
])("only a compaction between a write and its gap names the gap: %#", async (lines, group) => {
  expect((await check(...lines)).findings).toMatchObject([{ group }]);
});

test.each([
  [{ isNewCluster: true }, false],
  [{}, true],
])("only a cluster that may have run before explains an older event: %j", async (facts, valid) => {
  const began = nemesis("began", { note: "began", realtimeMs: 0, ...facts });
  expect((await check(began, writes, poll(1, events(2, 4)))).valid).toBe(valid);
});
