import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { noteOp } from "../../core/history/notes.ts";
import { withoutKnownFailures } from "../run/known-failures.ts";
import { exitName } from "./exit-name.ts";
import { logs } from "./logs.ts";
import { nodeIncidents } from "./node-incidents.ts";

const messageOf = (lines) => ["n1 exited with status 1.", ...lines].join("\n    ");
const GO_STACK = ["main.(*Store).Compact(0x0, {0xc0001, 0x2})", "\t/src/store.go:12 +0x1d"];
const RUST_PANIC = ["thread 'main' panicked at src/log.rs:9:5:", "the log is torn"];

test.each([
  [
    "panic: index * is out of range",
    ["panic: index 7 is out of range", "goroutine 1 [running]:", "main.failed()"],
  ],
  [
    "Caused by: java.io.IOException: epoch * is old",
    [
      "java.lang.RuntimeException: cannot run",
      "Caused by: java.io.IOException: epoch 3 is old",
      "at a.Error",
      "ERROR Exiting",
    ],
  ],
  [
    "the log is torn",
    ["thread 'main' panicked at src/log.rs:9:5:", "the log is torn", "note: set RUST_BACKTRACE"],
  ],
  ["no snapshot", ['{"level":"fatal","ts":"2026-01-02","msg":"no snapshot"}', "bye"]],
  ["the lock file exists", ["starting", "2026/01/02 03:04:05 the lock file exists"]],
  ["status 1", []],
  ["fatal error: concurrent map writes", ["fatal error: concurrent map writes", ...GO_STACK]],
  ["panic: no leader", ["panic: no leader [recovered]", "\tpanic: no leader", ...GO_STACK]],
  ["status 1", GO_STACK],
  [
    "term * is old",
    ["thread 'a' panicked at 'term 3 is old', src/raft.rs:1:2", "   0: rust_begin_unwind"],
  ],
  ["the log is torn", [...RUST_PANIC, "thread 'b' panicked at src/a.rs:1:1:", "PoisonError"]],
  ["Assertion `size > *' failed.", ["/bin/kv: log.c:7: append: Assertion `size > 0' failed."]],
  [
    "bad magic",
    ["terminate called after throwing an instance of 'Corrupt'", "  what():  bad magic"],
  ],
  [
    "wal.Torn: record *",
    [
      "Traceback (most recent call last):",
      '  File "a.py", line 3, in <module>',
      "    raise Torn(x)",
      "wal.Torn: record 7",
    ],
  ],
  [
    "java.lang.OutOfMemoryError: Java heap space",
    ["java.lang.OutOfMemoryError: Java heap space", "\tat a.b.C.d(C.java:1)", "FATAL Exiting now"],
  ],
  [
    "FATAL the log has a gap",
    ["java.io.IOException: Connection reset", "03:04:05 FATAL a.b.Log - the log has a gap"],
  ],
  [
    "cannot open: bad checksum",
    [
      '{"level":"error","msg":"cannot open","error":"bad checksum","stacktrace":"a\\nb"}',
      '{"level":"info","msg":"closed"}',
    ],
  ],
  ["/bin/sh: kv: not found", ["/bin/sh: kv: not found"]],
])("the exit of a real node is named '%s'", (name, lines) => {
  expect(exitName("exit", messageOf(lines)).name).toBe(`nodes/exit: ${name}`);
});

async function resultsOf(output, [line, ...following] = []) {
  const notes = [
    { note: "incident", kind: "exited", node: "n1", message: messageOf(output) },
    ...(line ? [{ note: "log", node: "n1", anomaly: "panic", line, following }] : []),
  ];
  const history = new History(notes.map((it, index) => ({ index, time: index, ...noteOp(it) })));
  return { nodes: await nodeIncidents().check(history), logs: await logs().check(history) };
}

test("a logged panic names the exit, even if only its stack is in the last output", async () => {
  const results = await resultsOf(GO_STACK, ["panic: runtime error: nil map"]);
  expect(results.nodes.doubts).toMatchObject([
    { name: "nodes/exit: panic: runtime error: nil map" },
  ]);
  expect(withoutKnownFailures(results, ["nodes/exit: /* +*"]).known).toEqual([]);
});

test("a logged Rust panic is named by its message", async () => {
  const results = await resultsOf([], RUST_PANIC);
  expect(results.logs.findings).toMatchObject([{ group: "the log is torn" }]);
  const old = "logs/panic: thread * panicked at *:";
  expect(withoutKnownFailures(results, [old]).results.logs.valid).toBe(true);
});

test("a meaningful name of an earlier release still matches", async () => {
  const results = await resultsOf(['{"level":"fatal","msg":"cannot open","error":"bad checksum"}']);
  const validWith = (entry) => withoutKnownFailures(results, [entry]).results.nodes.valid;
  expect(validWith("nodes/exit: cannot open error:bad checksum")).toBe(true);
  expect(validWith("nodes/exit: cannot open: bad checksum")).toBe(true);
  expect(validWith("nodes/exit: cannot open error:no file")).toBe("unknown");
});

test.each([
  ["n1 was ended by SIGSEGV.", "SIGSEGV"],
  ["n1 was ended by SIGABRT.\n  Segmentation fault", "SIGABRT"],
  ["n1 exited with status 2.\n> SIGSEGV: segmentation violation\n  main.idle()", "status 2"],
])("the reason for %j has the signal in words, and the name does not", async (message, name) => {
  const value = { note: "incident", kind: "exited", node: "n1", message };
  const line = { index: 0, time: 0, process: "nemesis", type: "info", f: "incident", value };
  expect((await nodeIncidents().check(new History([line]))).doubts).toMatchObject([
    { name: `nodes/exit: ${name}`, reason: expect.stringContaining("Segmentation fault") },
  ]);
});
