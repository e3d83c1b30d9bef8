import { expect, test } from "vitest";
import { FAULT_NAMES } from "../../core/faults/faults.ts";
import { History } from "../../core/history/history.ts";
import { crashIn } from "../../core/history/log-signatures.ts";
import { noteOp } from "../../core/history/notes.ts";
import { logs } from "./logs.ts";

test.each([
  ["panic: runtime error: index out of range [3] with length 3", "panic"],
  ["fatal error: concurrent map writes", "panic"],
  ["thread 'main' panicked at src/main.rs:4:5:", "panic"],
  ["thread 'worker' (71) panicked at src/log.rs:9:1:", "panic"],
  ["2026-01-02 10:00:00 UTC [7] PANIC:  could not locate a valid checkpoint record", "panic"],
  ["7:M 02 Jan 2026 10:00:00.000 # Redis 7.0.15 crashed by signal: 11, si_code: 1", "panic"],
  ["260102 10:00:00 [ERROR] mysqld got signal 11 ;", "panic"],
  ["==7==ERROR: AddressSanitizer: heap-use-after-free", "panic"],
  ["store: log.c:12: append: Assertion `index > 0' failed.", "failed-assertion"],
  ["AssertionError [ERR_ASSERTION]: the balance is negative", "failed-assertion"],
  ['Exception in thread "main" java.lang.AssertionError', "failed-assertion"],
  ["7:M 02 Jan 2026 10:00:00.000 # === ASSERTION FAILED ===", "failed-assertion"],
  ["2026-01-02 0x7f InnoDB: Assertion failure in file btr0cur.cc line 1", "failed-assertion"],
])("%s is a %s", (line, anomaly) => expect(crashIn(line)).toBe(anomaly));

test.each([
  "java.io.IOException: Connection reset by peer",
  "ERROR Unexpected exception causing shutdown while sock still open",
  "\tat org.apache.zookeeper.server.quorum.LearnerHandler.run(LearnerHandler.java:1)",
  "Traceback (most recent call last):",
  "FATAL:  terminating connection due to administrator command",
  "LOG:  server process (PID 7) was terminated by signal 9: Killed",
  "http: panic serving 10.0.0.1:5000: net/http: abort Handler",
  "Error: connect ECONNREFUSED 10.0.0.1:5432",
  "[error] <0.7.0> crasher: exception exit: {noproc}",
  "[ERROR] mysqld got signal 6 ;",
  'level=info msg="restart_after_crash=on panic_on_error=false"',
  'GET /search?q="panic: x" 200',
  "  throw new AssertionError({",
])("%s is ordinary", (line) => expect(crashIn(line)).toBeNull());

const logged = (line, more = {}) =>
  noteOp({ note: "log", node: "n1", anomaly: "panic", line, following: [], ...more });
const nemesis = (f, value) => ({ process: "nemesis", type: "info", f, value });
const record = (fault, phase, outcome, nodes, more = {}) =>
  nemesis(`${phase}-${fault}`, {
    ...{ fault, phase, outcome, nodes, target: "one", description: "" },
    ...more,
  });
const start = (fault, node = "n1", more = {}) => [
  nemesis(`start-${fault}`, {}),
  record(fault, "start", "installed", [node], more),
];
const stop = (fault, node = "n1") => [
  nemesis(`stop-${fault}`, null),
  record(fault, "stop", "healed", [node]),
];
const past = (fault, more = {}) => [...start(fault, "n1", more), ...stop(fault)];
const PANIC = logged("panic: index out of range");
const NIL = logged("panic: runtime error: invalid memory address or nil pointer dereference", {
  following: ['time="10:00:01" msg="request failed: context canceled"'],
});
const BACKWARDS = logged("panic: the clock went backwards");
/** Lines are a nanosecond apart, and this one is a minute after the others. */
const later = (line) => ({ ...line, time: 60e9 });

const check = (lines, options) =>
  logs(options).check(new History(lines.map((it, index) => ({ index, time: index, ...it }))), {});

test("a panic is a finding that names its line of the history", async () => {
  expect(await check([...start("kill"), PANIC])).toMatchObject({
    valid: false,
    reason: "Node n1 logged a panic: panic: index out of range",
    findings: [{ anomaly: "panic", ops: [2] }],
  });
});

test.each([
  ["it names a lost connection", [logged("panic: dial tcp: connection refused")]],
  [
    "its next line does",
    [logged("thread 'a' panicked at a.rs:1:", { following: ["kind: BrokenPipe"] })],
  ],
  [
    "it follows a fault that damages the node",
    [...start("disk-full"), ...stop("disk-full"), PANIC],
  ],
  ["such a fault is being injected", start("corruption").toSpliced(1, 0, PANIC)],
  ["its data was corrupted long ago", [...past("corruption"), later(PANIC)]],
  ["it is about the clock that is shifted", [...start("clock"), BACKWARDS]],
  ["it is about the memory that is limited", [...start("memory"), logged("panic: bad alloc")]],
  ["it is about the disk that is slow", [...start("disk-slow"), logged("panic: fsync stalled")]],
  [
    "only another node was healed",
    [
      ...start("disk-full"),
      ...stop("disk-full", "n2"),
      later(PANIC),
      ...stop("disk-full").map(later),
    ],
  ],
  ["its time is unknown", [...past("disk-error"), later(logged("panic: x", { isLate: true }))]],
  ["a custom fault says so", [...start("own", "n1", { explainsCrashes: "while-active" }), PANIC]],
  [
    "a custom fault has damaged its data",
    [...past("own", { explainsCrashes: "from-then-on" }), later(PANIC)],
  ],
  ["the node is shutting down", [...start("terminate"), PANIC, ...stop("terminate")]],
  ["it follows a fault that the system does not tolerate", [...start("power-loss", "n2"), PANIC]],
])("a panic is explained if %s", async (_, lines) => {
  const result = await check(lines, { beyondClaim: ["power-loss"] });
  expect(result).toMatchObject({ valid: true, details: { explained: [{ node: "n1" }] } });
});

test.each([
  ["the fault came later", [PANIC, ...start("disk-full")]],
  ["the fault hit another node", [...start("disk-full", "n2"), PANIC]],
  ["the node has restarted since", [...start("terminate"), ...stop("terminate"), PANIC]],
  ["it only says unreachable", [logged("panic: unreachable")]],
  [
    "it matches the user's pattern",
    [...start("disk-full"), logged("timed out", { anomaly: "log-pattern" })],
  ],
  ["another goroutine logs a network error after it", [NIL]],
  ["it is not about the clock that is shifted", [...start("clock"), NIL]],
  ["it is not about the memory that is limited", [...start("memory"), NIL]],
  ["the clock was healed long ago", [...past("clock"), later(BACKWARDS)]],
  ["another node was corrupted", [...start("corruption", "n2"), PANIC]],
  ["the fault was between clients and the node", [...start("lost-response"), PANIC]],
  [
    "the injection failed on another node",
    [record("corruption", "start", "failed", [], { evidence: { n2: {} } }), PANIC],
  ],
  ["a custom fault explains nothing", [...start("own", "n1", { explainsCrashes: "never" }), PANIC]],
  ["a custom fault is over", [...past("own", { explainsCrashes: "while-active" }), later(PANIC)]],
  ["a custom fault hit another node", [...start("own", "n2"), PANIC]],
])("a line counts if %s", async (_, lines) => {
  const result = await check(lines, { beyondClaim: ["corruption", "lost-response"] });
  expect(result.valid).toBe(false);
});

test("of all faults, only those that damage data explain a panic long after their heal", async () => {
  const panic = later(logged("panic: slow clock, no memory"));
  const results = await Promise.all(FAULT_NAMES.map((fault) => check([...past(fault), panic])));
  expect(FAULT_NAMES.filter((_, at) => results[at].valid)).toEqual(["corruption", "stale-chunk"]);
});

test("a panic after a custom fault that declares nothing is a doubt with the panic's name", async () => {
  expect(await check([...past("own"), later(PANIC)])).toMatchObject({
    valid: "unknown",
    doubts: [{ name: "logs/panic: panic: index out of range", node: "n1" }],
  });
});

test.each([
  { lines: 0, skippedBytes: 0 },
  { lines: 9, skippedBytes: 1 },
])("logs of %j are listed as not tested", async (read) => {
  const result = await check([noteOp({ note: "finished", messages: null, logs: read })]);
  expect(result).toMatchObject({ valid: true, notTested: [{ kind: "logs" }] });
});
