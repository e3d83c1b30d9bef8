import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { logs } from "../../checkers/health/logs.ts";
import { parseRunFlags } from "../../cli/run-flags.ts";
import { History } from "../../core/history/history.ts";
import { crashLoggedAt, noteOp } from "../../core/history/notes.ts";
import { sleep } from "../../core/time/waiting.ts";
import { defineSystem } from "../../system/define-system.ts";
import { openRunFolder } from "../folder/run-folder.ts";
import { ALL_CAPABILITIES, planOf } from "../plan/plan.ts";
import { VirtualClock } from "../runner/testing/virtual-clock.ts";
import { builtInPlan, simulateBuiltIn } from "../testing/built-in.ts";
import { logsOf } from "./file-feed.ts";
import { LogWatch } from "./log-watch.ts";
import { readTimedLines } from "./timed-lines.ts";

function watching(driver, definition = {}, given = {}) {
  const folder = openRunFolder(mkdtempSync(join(tmpdir(), "faultline-logs-")));
  onTestFinished(() => rmSync(folder.path, { recursive: true }));
  mkdirSync(join(folder.nodesPath, "n1", "data"), { recursive: true });
  const system = defineSystem({
    name: "own",
    command: ["own"],
    count: 1,
    workloads: ["register"],
    ...definition,
  });
  const flags = parseRunFlags({ system: "own", json: false, on: driver, ...given });
  const testCase = { plan: planOf(flags, 1, new Date(), ALL_CAPABILITIES, system), system };
  const clock = new VirtualClock();
  const watch = new LogWatch(logsOf(testCase, {}, folder), clock, testCase, folder);
  const notes = [];
  const write = (text, file = "stderr.log") =>
    appendFileSync(join(folder.nodesPath, "n1", file), text);
  watch.begin((note) => notes.push(note));
  return { clock, folder, notes, watch, write };
}

test("crashes and patterns are noted with their next lines, unless they are ignored", () => {
  const definition = { failOnLog: /checksum/g, logs: ["own.log"] };
  const { notes, watch, write } = watching("local", definition, { ignoreLog: "known" });
  write("ready\npanic: known\npanic: new\r\n\ngoroutine 1\nb\nc\nd\n");
  write("bad checksum\nbad checksum\n", "data/own.log");
  watch.stop();
  write("panic: while stopping\n");
  expect(watch.close()).toEqual({ logs: { lines: 9, skippedBytes: 0 } });
  expect(notes).toMatchObject([
    { node: "n1", anomaly: "panic", line: "panic: new", following: ["goroutine 1", "b", "c"] },
    { anomaly: "log-pattern", pattern: "/checksum/" },
    { anomaly: "log-pattern" },
  ]);
});

test("a container's log file is checked after the run", () => {
  const { notes, watch, write } = watching("docker", { logs: ["logs/own.log"] });
  watch.stop();
  write("panic: late", "own.log");
  watch.close();
  expect(notes).toMatchObject([{ line: "panic: late", isLate: true }]);
});

test("frequent lines are thinned out in the history and on the timeline, and rare ones stay", () => {
  const { folder, notes, watch, write } = watching("local");
  for (let n = 0; n < 100; n++) write(`panic: bad index ${n}\n`);
  write("elected\n");
  watch.stop();
  watch.close();
  watch.save();
  expect(notes).toHaveLength(3);
  expect(
    readTimedLines(folder)
      .map(({ text }) => text)
      .slice(4),
  ).toEqual(["panic: bad index 4", "elected"]);
});

test("a pattern makes a simulated run invalid", async () => {
  const given = { system: "raft-kv", json: false, nemesis: "none", timeLimit: 1, rate: 10 };
  const plan = builtInPlan(
    parseRunFlags({ ...given, failOnLog: "^leader" }),
    1,
    new Date(),
    ALL_CAPABILITIES,
  );
  const { fingerprint } = await simulateBuiltIn(plan);
  expect([fingerprint, plan.reproduce]).toEqual([
    "logs/log-pattern",
    expect.stringContaining("--fail-on-log '^leader'"),
  ]);
  expect(() => parseRunFlags({ ...given, failOnLog: "(" })).toThrow("--fail-on-log");
});

function historyOf(log) {
  const { notes, watch, write } = watching("local");
  write(`${log}\n`);
  watch.stop();
  watch.close();
  return new History(notes.map((note, index) => ({ index, time: index, ...noteOp(note) })));
}
const findingsIn = async (log) => (await logs().check(historyOf(log), {})).findings ?? [];
const groupsIn = async (log) => (await findingsIn(log)).map(({ group }) => group);

// Shortened output of Go 1.26, gcc 12 and clang 14.
const goRace = (read, write) => `WARNING: DATA RACE
Read at 0x00c000088060 by main goroutine:
  runtime.mapaccess1_fast64()
      /usr/local/go/src/internal/runtime/maps/runtime_fast64.go:15 +0x0
  main.get()
      /src/internal/kv.go:${read} +0x6d
Previous write at 0x00c000088060 by goroutine 7:
  main.put()
      /src/internal/kv.go:${write} +0x7c
Goroutine 7 (finished) created at:
  main.main()
      /src/main.go:9 +0x27
==================`;
const tsan = (first, runtime, second) => `WARNING: ThreadSanitizer: data race (pid=12365)
  Write of size 1 at 0x5555555580e9 by main thread:
    #0 main ${first} (s+0x1374)
  Previous write of size 8 at 0x5555555580e8 by thread T1:
    #0 memset ${runtime} (s+0x5cbc4)
    #1 put ${second} (s+0x1299)
SUMMARY: ThreadSanitizer: data race`;
const ASAN = `==12==ERROR: AddressSanitizer: heap-use-after-free on address 0x6020 at pc 0x55
READ of size 2 at 0x602000000010 thread T0
    #0 0x5555555f7486 in __asan_memcpy (/app/s+0xa3486) (BuildId: dca2)
    #1 0x5555556331ca in main /app/s.c:14:20`;
const UBSAN = "s.c:12:26: runtime error: signed integer overflow: 2147483647 + 2";
const RANGE = "runtime error: index out of range [3] with length 0";
const RANGE_NAME = "panic: runtime error: index out of range * with length *";
const STACK = `goroutine 3 [running]:
main.recoverer.func1()
\t/app/recover.go:100 +0x155
panic({0x86c480?, 0x2fe4f901a0f0?})
\t/usr/local/go/src/runtime/panic.go:860 +0x13a
main.boom({0x659585?, 0x2fe4f8ff2038?}, 0x0?)
\t/app/main.go:5 +0x18`;
const serving = (why) => `http: panic serving [::1]:44462: ${why}\n${STACK}`;
const gin = (why) => `\x1b[31m2027/01/01 18:02:36 [Recovery] 2027/01/01 - 18:02:36 panic recovered:
GET / HTTP/1.1\nHost: n1\nAccept: */*\nUser-Agent: node\n${why}\n/app/main.go:5 (0x763277)`;

test.each([
  ["data race at kv.go:6 and kv.go:8", goRace(8, 6)],
  ["data race at kv.go:6 and kv.go:8", goRace(6, 8)],
  ["data race at s.c:3 and s.c:8", tsan("/a/s.c:3", "../libsanitizer/a.inc:799", "/a/s.c:8")],
  ["data race at s.c:3 and s.c:8", tsan("/a/s.c:3:6", "<null>", "/a/s.c:8:2")],
  ["data race at main and put", tsan("<null>", "../libsanitizer/a.inc:799", "<null>")],
  ["undefined behavior at s.c:12", UBSAN],
  ["AddressSanitizer: heap-use-after-free at s.c:14", ASAN],
  [
    "MemorySanitizer: use-of-uninitialized-value at s.c:15",
    "==1==WARNING: MemorySanitizer: use-of-uninitialized-value\n    #0 0x55 in main /a/s.c:15:14",
  ],
  ["LeakSanitizer: detected memory leaks", "==1==ERROR: LeakSanitizer: detected memory leaks"],
  [RANGE_NAME, `2027/01/01 18:02:36 ${RANGE}`],
])("a report is named %s, whatever is logged next to it", async (name, log) => {
  const noisy = log.replace(/$/m, "\ndial tcp: connection refused");
  expect(await groupsIn(noisy)).toEqual([name]);
});

const RECOVERERS = Object.entries({
  "net/http": (why) => `[n1] 2027/01/01 18:02:36 server.go:3650: ${serving(why)}`,
  JSON: (why) => JSON.stringify({ level: "INFO", msg: serving(why) }),
  logfmt: (why) => `level=INFO msg=${JSON.stringify(serving(why))}`,
  fields: (panic) => JSON.stringify({ msg: "recovered from panic", panic, stack: STACK }),
  gin,
  chi: (why) => ` panic: ${why}\n -> main.boom\n ->   /app/main.go:5`,
  echo: (why) => JSON.stringify({ message: `[PANIC RECOVER] ${why} ${STACK}` }),
  negroni: (why) => `[negroni] PANIC: ${why}\n${STACK}`,
});

test.each(RECOVERERS)("a recovered panic counts, with the usual excuses: %s", async (_, logOf) => {
  expect(await groupsIn(logOf(RANGE))).toEqual([`${RANGE_NAME} at main.go:5`]);
  expect(await groupsIn(logOf("no term"))).toEqual(["panic: no term at main.go:5"]);
  expect(await groupsIn(logOf("dial tcp: connection refused"))).toEqual([]);
  expect(await groupsIn(logOf("net/http: abort Handler"))).toEqual([]);
});

test.each([
  "==7==WARNING: ASan doesn't fully support makecontext/swapcontext functions",
  "==7==WARNING: AddressSanitizer failed to allocate 0xffff bytes",
  "==7==LeakSanitizer has encountered a fatal error.",
  "WARNING: ThreadSanitizer: memory layout is incompatible, possibly due to high-entropy ASLR.",
  "script.lua:3:1: runtime error: attempt to index a nil value",
  "INFO panic recovery is enabled",
  "INFO recovered panics: 0",
  'GET /search?q="WARNING: DATA RACE" 200',
])("%s is no report", async (line) => expect(await groupsIn(line)).toEqual([]));

test("a recovered panic is noted again later, when a fault may no longer explain it", async () => {
  const { clock, notes, watch, write } = watching("local");
  const panics = `${serving(RANGE)}\n`.repeat(5);
  write(panics);
  watch.begin((note) => notes.push(note));
  await clock.runUntil(sleep(clock, 5_000));
  write(panics);
  watch.stop();
  watch.close();
  expect(notes).toHaveLength(4);
});

test("frequent reports hide no other report", async () => {
  const many = Array.from({ length: 30 }, (_, n) => `${goRace(1, 1)}\na${n}${UBSAN}`);
  const groups = await groupsIn([...many, goRace(2, 2), "panic: new"].join("\n"));
  expect(groups.filter((it) => !it.startsWith("undefined"))).toEqual([
    ...Array(3).fill("data race at kv.go:1"),
    "data race at kv.go:2",
    "panic: new",
  ]);
});

test("a sanitizer's crash keeps its released name, and only a crash names an exit", async () => {
  const [{ oldName }] = await findingsIn(ASAN);
  expect(oldName).toBe(
    "logs/panic: ==*==ERROR: AddressSanitizer: heap-use-after-free on address * at pc *",
  );
  expect(crashLoggedAt(historyOf(`${UBSAN}\n${ASAN}`), "n1", 0)).toEqual(ASAN.split("\n"));
});
