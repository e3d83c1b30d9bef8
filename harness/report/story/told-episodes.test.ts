import { expect, test } from "vitest";
import { faultBands } from "../../core/faults/fault-bands.ts";
import { History } from "../../core/history/history.ts";
import { faultLog } from "../facts/fault-log.ts";
import { renderRun } from "../report.ts";
import { runData } from "../testing/run-fixture.ts";
import { serverStoryOf } from "./server-story.ts";

const line = (f, value) => ({ process: "nemesis", type: "info", f, value });
const note = (name, node?) => line(name, { note: name, node, isChange: true });
const action = (fault, phase, outcome, request = {}, more = {}) => [
  line(fault, request),
  line(fault, { fault, phase, outcome, target: "one", nodes: ["n1"], description: "d", ...more }),
];
const start = (fault, number?, outcome = "installed") =>
  action(fault, "start", outcome, number && { episode: { number, name: `e${number}` } });
const whole = (fault, number?) => [...start(fault, number), ...action(fault, "stop", "healed")];
const call = (f) => ["invoke", "ok"].map((type) => ({ process: 0, type, f, value: 1 }));

/** Lines are a second apart. Each finding is the names of its operations. */
function runOf(lines, named = [["write", "read"]], checker = "set") {
  const ops = lines.flat(2).map((it, index) => ({ index, time: index * 1e9, ...it }));
  const findings = named.map((names) => ({
    anomaly: "wrong",
    message: `${names}`,
    ops: ops.flatMap(({ f, index }) => (names.includes(f) ? index : [])),
  }));
  const checkers = { [checker]: { valid: false, findings } };
  const data = runData(new History(ops), { valid: false, checkers });
  const { steps } = serverStoryOf(data, `${checker}/wrong`);
  return { data, steps, words: steps.map(({ text }) => text.split(/[ ,:]/)[0]).join(" ") };
}

test("a story has the episode of the first wrong result with its leaders, and nothing later", () => {
  const { data, steps, words } = runOf(
    [
      [note("leader", "n1"), whole("kill", 1)],
      [start("partition", 2), note("leader", "n2"), call("write"), note("not-leader", "n1")],
      [start("partition", 2), call("read"), whole("pause", 2)],
      [whole("kill", 3), call("scan")],
    ],
    [["scan"], ["write", "read"]],
  );
  expect(words).toBe("e2 partition became write partition read");
  expect(steps.map(({ leaders }) => `${leaders}`)).toEqual([
    "n1",
    "n1",
    "n1,n2",
    "n1,n2",
    "n2",
    "n2",
  ]);
  expect(faultLog(data.history).filter(({ f }) => f.includes("leader"))).toEqual([]);
  expect(renderRun(data, "html")).toMatch(/id="story".*n2 leads.*id="proof"/s);
});

test("a hundred faults between a write and its read leave two episodes on one screen", () => {
  const faults = Array.from({ length: 100 }, (_, at) => whole("pause", 1 + Math.floor(at / 20)));
  const { steps, words } = runOf([call("write"), faults, call("read")]);
  expect(words).toMatch(/^write e1 (paused )+e5 (paused )+read$/);
  expect(steps.length).toBeLessThanOrEqual(20);
});

test("a loss that is revealed at the end is told with the episode around the write", () => {
  const lines = [
    [whole("kill", 1), whole("pause", 2), call("write"), whole("kill", 2)],
    [whole("kill", 3), note("final-phase"), call("read")],
  ];
  expect(runOf(lines).words).toBe("e2 paused write killed read");
  expect(runOf(lines, [["write"]], "audit").words).toBe("e2 paused write killed");
});

test("replicas that differ are told with the last episode too", () => {
  const diverged = { note: "diverged", key: "k", values: {}, keyCount: 1, waitedMs: 1 };
  const lines = [
    [whole("pause", 1), call("write"), whole("pause", 1), whole("clog", 2), whole("kill", 3)],
    line("diverged", diverged),
  ];
  expect(runOf(lines, [["write"]], "audit").words).toBe("e1 paused write paused e3 killed");
});

test("without labels, a calm period separates episodes", () => {
  const lines = [whole("kill"), note("leader", "n1"), whole("pause"), whole("clog")];
  expect(runOf([lines, call("write"), call("read")]).words).toBe("paused clog write read");
});

test("a story shows a failed injection, and an admin operation ends with its response", () => {
  const { data, words } = runOf([
    start("hand-over"),
    start("power-loss", 0, "failed"),
    call("read"),
  ]);
  expect(words).toBe("leader-transfer failed read");
  expect(faultBands(data.history, "docker")).toMatchObject([{ fromNs: 0, toNs: 1e9 }]);
});

test("a partition that later evidence refutes does not shift the times of other faults", () => {
  const { data } = runOf([
    action("partition", "start", "installed", {}, { isUnconfirmed: true }),
    action("partition", "start", "installed", {}, { previous: { holds: false } }),
  ]);
  expect(faultBands(data.history, "docker")).toMatchObject([{ fromNs: 2e9 }]);
});

test("a named doubt is told with the episode that it names, without the long wait after it", () => {
  const wait = Array.from({ length: 30 }, () => call("scan"));
  const { data } = runOf([whole("kill", 1), whole("pause", 2), wait, note("recovery-wait")]);
  const doubts = [{ name: "availability/stuck-node", reason: "r", node: "n1", ops: [5, 68] }];
  const verdict = { ...data.verdict, checkers: { availability: { valid: "unknown", doubts } } };
  const nodeLogs = [{ node: "n1", name: "stderr.log", tail: "waiting", truncatedBytes: 0 }];
  expect(serverStoryOf({ ...data, verdict, nodeLogs }, doubts[0].name)).toMatchObject({
    steps: [{ text: "e2" }, { kind: "fault" }, { remarks: [{ text: "waiting" }] }],
    spanNs: [4e9, 9e9],
  });
});
