import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { renderRun } from "../report.ts";
import { renderTerminalSummary } from "../terminal/terminal-summary.ts";
import { runData } from "../testing/run-fixture.ts";
import { serverStories, serverStoryOf } from "./server-story.ts";

const SECOND = 1e9;
const operation = (f, value, type = "ok") => [
  { process: 0, type: "invoke", f, value },
  { process: 0, type, f, value, node: "n2" },
];
const KILL = { fault: "kill", target: "one", nodes: ["n1"], description: "", evidence: null };
const kill = (phase, outcome) => ({
  process: "nemesis",
  type: "info",
  f: "kill",
  value: { ...KILL, phase, outcome },
});
const LINES = [
  ...operation("add", 1),
  kill("start", "installed"),
  kill("stop", "healed"),
  ...operation("read", []),
  ...operation("add", 2, "fail"),
];
const HISTORY = new History(LINES.map((it, index) => ({ index, time: index * SECOND, ...it })));
const invalid = (anomaly, ops) => ({ valid: false, findings: [{ anomaly, ops, message: "m" }] });
const logged = (seconds, text) => ({ time: seconds * SECOND, node: "n1", text });
const DATA = {
  ...runData(HISTORY, {
    valid: false,
    checkers: {
      first: invalid("other", [6]),
      set: invalid("lost-write", [1, 5]),
      availability: { valid: "unknown", reason: "r", details: { didNotRecover: ["add"] } },
    },
  }),
  logLines: [
    ...Array.from({ length: 20 }, (_, at) => logged(1, `WARN leader truncates batch ${at}`)),
    logged(3, "snapshot count = 100"),
    logged(3.5, "truncating the log at 7"),
    logged(30, "ERROR corrupt snapshot"),
  ],
  nodeLogs: ["n1", "n2"].map((node) => ({
    node,
    name: "stderr.log",
    tail: `${node} is stuck\n\tat Main.run\n`,
    truncatedBytes: 0,
  })),
};

test("a story has the named failure's operations, its fault, and only the rare lines between them", () => {
  const { steps } = serverStoryOf(DATA, "set/lost-write");
  expect(steps.map(({ atUs, kind }) => [atUs / 1e6, kind])).toEqual([
    [0, "operation"],
    [2, "fault"],
    [3.5, "program"],
    [4, "operation"],
  ]);
  expect(serverStoryOf(DATA, "set/other")).toBeNull();
  expect(renderRun(DATA, "html")).toContain("Story of set/lost-write");
});

test("the story of a cycle ends before the read that only shows its order", () => {
  const node = (name, index) => ({
    name,
    index,
    completedIndex: index + 1,
    process: 0,
    outcome: "ok",
    ops: [],
  });
  const edges = [{ from: "T1", to: "T1", kind: "rw", key: 0, value: 1, reason: "" }];
  const proof = {
    anomaly: "G2",
    nodes: [node("T1", 0), node("T2", 4)],
    edges,
    contradiction: "",
    dot: "",
  };
  const kindsWith = (proofs) => {
    const checkers = { txn: { ...invalid("G2", [0, 1, 4, 5]), details: { proofs } } };
    return serverStoryOf(runData(HISTORY, { valid: false, checkers }), "txn/G2").steps.map(
      (it) => it.kind,
    );
  };
  expect(kindsWith([proof])).toEqual(["operation"]);
  expect(kindsWith([])).toEqual(["operation", "fault", "operation"]);
});

test("a failure to recover ends with the log of the node that fails", () => {
  const { steps } = serverStoryOf(DATA, "availability/no-recovery");
  expect(steps).toMatchObject([
    { who: "n2", text: expect.stringContaining("last success") },
    { kind: "fault" },
    { who: "n2", remarks: [{ text: "n2 is stuck" }] },
  ]);
});

test("a failure to recover shows the error behind a log that repeats itself", () => {
  const logLines = [logged(3, "ERROR cannot write, so stopping")];
  const nodeLogs = [{ ...DATA.nodeLogs[0], tail: "retry 1\nretry 2\n" }];
  const { steps } = serverStoryOf({ ...DATA, logLines, nodeLogs }, "availability/no-recovery");
  expect(steps.slice(2)).toMatchObject([
    { text: "log: ERROR cannot write, so stopping" },
    { remarks: [{ text: "retry 2" }] },
  ]);
});

test("the story is about the same key as the headline", () => {
  const findings = [
    { anomaly: "stale", key: "late", ops: [0, 1, 4, 5], message: "m" },
    { anomaly: "stale", key: "early", ops: [0, 1], message: "m" },
  ];
  const data = runData(HISTORY, { valid: false, checkers: { reads: { valid: false, findings } } });
  expect(serverStories(data).map(([, { finding }]) => finding.key)).toEqual(["late"]);
});

const note = (value, f = value.note) => ({ process: "nemesis", type: "info", f, value });
const episode = (number, name) => [
  note({ episode: { number, name } }, "kill"),
  kill("start", "installed"),
  kill("stop", "healed"),
];

/** One line of the history a second. */
function doubtfulRun(lines, checker, doubt, logLines = []) {
  const history = new History(lines.map((it, index) => ({ index, time: index * SECOND, ...it })));
  const doubts = [{ reason: "r", ...doubt }];
  const checkers = { [checker]: { valid: "unknown", reason: "r", doubts } };
  return { ...runData(history, { valid: "unknown", checkers, doubts }), logLines };
}

test("the story of stuck nodes starts where each last worked, and has its first new error", () => {
  const on = (node, ...facts) => operation(...facts).map((it) => ({ ...it, node }));
  const lines = [
    ...on("n3", "write", 1),
    ...on("n2", "write", 2),
    ...on("n3", "write", 3, "fail"),
    ...episode(1, "first"),
    ...on("n2", "write", 4, "fail"),
    ...episode(2, "second"),
    ...episode(3, "third"),
    ...on("n2", "read", 2),
    note({ note: "stuck", kind: "node", nodes: ["n2", "n3"], waitedMs: 1, error: "" }),
  ];
  const name = "availability/stuck: a node does not serve";
  const logLines = [
    [0, "n2", "03:04:05 ERROR a.Peer - lost peer 1"],
    [1.5, "n3", '{"level":"error","ts":1,"msg":"the main loop ended"}'],
    [7, "n2", "03:04:12 ERROR a.Peer - lost peer 3"],
    [8, "n2", "thread 'raft' panicked at src/log.rs:9:5:"],
    [8, "n2", "the log is closed"],
  ].map(([seconds, node, text]) => ({ ...logged(seconds, text), node }));
  const data = doubtfulRun(lines, "availability", { name, node: "n2", ops: [15, 19] }, logLines);
  const told = serverStoryOf(data, name).steps.filter(({ kind }) => kind !== "fault");
  expect(told.map(({ text, who }) => `${who}: ${text}`)).toEqual([
    "n3: last success, before any fault: write 1 → ok",
    "n3: first error: ERROR the main loop ended",
    "n2: last success: write 2 → ok",
    "episode 1: first",
    "n2: first error: the log is closed",
    "episode 3: third",
    "n2: nodes/n2/stderr ends with:",
  ]);
  const plan = { ...data.plan, driver: "local" };
  expect(renderTerminalSummary({ ...data, plan }, { color: false, width: 120 })).toContain(
    "last success",
  );
});

test("the story of an exit has the panic, and the unverified removal before it", () => {
  const removal = {
    ...KILL,
    fault: "membership",
    phase: "start",
    outcome: "skipped",
    nodes: [],
    description: "n1: -n2, acknowledged",
    evidence: { asked: [{ answer: "done: n1 answered" }] },
  };
  const lines = [
    ...operation("add", 1),
    note(null, "change-members"),
    note({ note: "log", node: "n2", anomaly: "panic", line: "panic: nil map", following: [] }),
    note({
      note: "incident",
      kind: "exited",
      node: "n2",
      message: "n2 exited.\n    \t/a.go:1 +0x1",
    }),
    note(removal, "change-members"),
  ];
  const name = "nodes/exit: panic: nil map";
  const { steps } = serverStoryOf(doubtfulRun(lines, "nodes", { name, node: "n2" }), name);
  expect(steps.map(({ text }) => text)).toEqual([
    "last success: add 1 → ok",
    expect.stringContaining("n1: -n2, acknowledged"),
    "exited: panic: nil map",
    "nodes/n2/stderr ends with:",
  ]);
});

test("a story has the fault that began during a wrongly refused compare-and-set", () => {
  const [invoke, refusal] = operation("cas", [1, 2], "fail");
  const lines = [
    ...operation("write", 1),
    invoke,
    kill("start", "installed"),
    { ...refusal, error: "precondition-failed" },
  ];
  const history = new History(lines.map((it, index) => ({ index, time: index * SECOND, ...it })));
  const checkers = { register: invalid("wrong", [1, 4]) };
  const { steps } = serverStoryOf(runData(history, { valid: false, checkers }), "register/wrong");
  expect(steps.map((it) => it.kind)).toEqual(["operation", "operation", "fault"]);
});

test("a story has the last election, however many the run had, and one timeout", () => {
  const logLines = [
    ...Array.from({ length: 20 }, (_, at) => logged(at + 0.5, `became leader at term ${at}`)),
    logged(1, "WARN probe failed: i/o timeout"),
    logged(3, "WARN request timed out"),
  ];
  const { steps } = serverStoryOf({ ...DATA, logLines }, "set/lost-write");
  expect(steps.filter(({ kind }) => kind === "program").map(({ text }) => text)).toEqual([
    "log: WARN probe failed: i/o timeout",
    "log: became leader at term 4",
  ]);
});

test("nodes that time out alike are told once", () => {
  const nodes = ["n1", "n2", "n3"];
  const onAll = (type, more = {}) =>
    nodes.flatMap((node) => operation("write", 1, type).map((it) => ({ ...it, ...more, node })));
  const lines = [
    ...onAll("ok"),
    ...episode(1, "the leader is killed"),
    ...onAll("fail", { error: "timeout" }),
  ];
  const logLines = nodes.map((node) => ({ ...logged(8, `ERROR ${node} timed out`), node }));
  const data = doubtfulRun(lines, "availability", { name: "availability/stuck" }, logLines);
  const nodeLogs = [{ ...DATA.nodeLogs[0], tail: "read timed out\nwrite timed out\n" }];
  const { steps } = serverStoryOf({ ...data, nodeLogs }, "availability/stuck");
  const rows = steps.flatMap((it) => [it, ...it.remarks]).map(({ text }) => text);
  expect(rows.filter((it) => /time|also/.test(it))).toEqual([
    "then write 1 → failed: timeout (also on n2, n3)",
    "first error: ERROR n1 timed out",
    "also on n2, n3",
    "write timed out",
  ]);
  expect(rows).toContain("a node is killed");
});

test("the story of a hang before any fault has no episode", () => {
  const stuck = note({ note: "stuck", kind: "cluster", nodes: [], waitedMs: 1, error: "" });
  const lines = [
    ...operation("write", 1),
    ...operation("write", 2, "fail"),
    ...episode(1, "e"),
    stuck,
  ];
  const data = doubtfulRun(lines, "availability", { name: "availability/stuck", ops: [7] });
  const { steps } = serverStoryOf(data, "availability/stuck");
  expect(steps.map(({ kind }) => kind)).toEqual(["program", "program"]);
});

test("the story of a crash shows the start of its report", () => {
  const output = ["error: no peer", "Segmentation fault", "addr: 0"];
  const message = ["n2 was ended by SIGABRT.", ...output].join("\n  ");
  const lines = [note({ note: "incident", kind: "exited", node: "n2", message })];
  const name = "nodes/exit: SIGABRT";
  const { steps } = serverStoryOf(doubtfulRun(lines, "nodes", { name, node: "n2" }), name);
  expect(steps).toMatchObject([
    { text: "was ended by SIGABRT (Aborted): Segmentation fault" },
    { remarks: [{ text: "Segmentation fault" }, { text: "addr: 0" }] },
  ]);
});
