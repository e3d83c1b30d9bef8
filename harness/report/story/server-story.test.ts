import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { messageIn } from "../../core/history/log-lines.ts";
import { renderRun } from "../report.ts";
import { runData } from "../testing/run-fixture.ts";
import { serverStoryOf } from "./server-story.ts";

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
    { kind: "fault" },
    { who: "n2", remarks: [{ text: "n2 is stuck" }] },
  ]);
});

test("a failure to recover shows the error behind a log that repeats itself", () => {
  const logLines = [logged(3, "ERROR cannot write, so stopping")];
  const nodeLogs = [{ ...DATA.nodeLogs[0], tail: "retry 1\nretry 2\n" }];
  const { steps } = serverStoryOf({ ...DATA, logLines, nodeLogs }, "availability/no-recovery");
  expect(steps.slice(1)).toMatchObject([
    { text: "log: ERROR cannot write, so stopping" },
    { remarks: [{ text: "retry 2" }] },
  ]);
});

test.each([
  ["2026-01-02 03:04:05.678 UTC [7] LOG:  redo done", "[7] LOG: redo done"],
  ["[Peer[id=3]] WARN org.example.Learner - too old - closing", "WARN too old - closing"],
  ['{"level":"info","ts":"2026","msg":"saved","index":4,"path":"/da', "saved index:4,path:/da"],
])("the message of %s", (line, message) => expect(messageIn(line)).toBe(message));
