import { expect, test } from "vitest";
import { checkInProcess } from "./testing/check-in-process.ts";

/** Checks operations that ran one after the other. */
function check(records, flags = "") {
  const lines = records.map((it, at) =>
    JSON.stringify({ client: at % 2, start: 2 * at + 1, end: 2 * at + 2, ...it }),
  );
  return checkText(lines, flags);
}
const checkText = (lines, flags = "") =>
  checkInProcess(["-", ...(flags.match(/\S+/g) ?? [])], `${lines.join("\n")}\n`);
const on = (op, fields = {}) => ({ op, key: "k", ...fields });
const write = on("write", { value: 3 });
const put = on("put", { value: "a" });
const deletes = (field, ...results) => results.map((it) => on("delete", { [field]: it }));
const cas = (expected, to, result) => on("cas", { expected, new: to, result });
const txn = (step, status = "ok") => ({ op: "txn", value: [step], status });
const lostRead = on("read", { status: "fail" });

test.each([
  ["two deletes find one write", [write, ...deletes("found", true, true)], 1],
  ["the same with strings", [put, ...deletes("found", true, true)], 1],
  ["the same with counts", [write, ...deletes("result", 1, 1)], 1],
  ["a delete misses a write", [write, ...deletes("found", false)], 1],
  ["a late delete finds it", [write, ...deletes("result", true, false, true)], 1],
  ["only the first delete finds it", [write, ...deletes("found", true, false)], 0],
  [
    "a delete finds a write that timed out",
    [{ ...write, status: "info" }, ...deletes("found", true)],
    0,
  ],
  ["a delete finds an empty string", [on("put", { value: "" }), ...deletes("found", true)], 0],
  ["found is never set", [{ ...write, found: false }, ...deletes("found", false)], 0],
  ["two cas from one value", [put, cas("a", "b", true), cas("a", "c", true)], 1],
  ["cas next to put of numbers", [on("put", { value: 1 }), cas(1, 2, true), cas(1, 3, false)], 0],
  ["cas where a missing key is empty", [on("get", { result: "" }), put, cas("a", "b", true)], 0],
  ["a cas misses an append", [put, on("append", { value: "b" }), cas("ab", "c", false)], 1],
  ["no read was tried", [write], 0],
  ["a cas observes what no read did", [write, lostRead, cas(3, 4, true)], 0],
  [
    "a send with its offset",
    [
      { op: "send", value: [["send", 1, [0, 8]]] },
      { op: "poll", value: [["poll", { 1: [[0, 8]] }]] },
    ],
    0,
  ],
])("%s", async (_, records, exitCode) => {
  expect(await check(records)).toMatchObject({ exitCode });
});

test("deletes that always return true are reported as not checked", async () => {
  const stdout = expect.stringContaining("result of a delete");
  expect(await check([write, ...deletes("result", true, true)])).toMatchObject({
    exitCode: 0,
    stdout,
  });
});

test.each([
  ["--checker linearizable", [write, lostRead]],
  ["--checker causal", [write, lostRead]],
  ["--claims sequential", [write, lostRead]],
  ["--model kv", [put, on("get", { status: "info" })]],
  ["--model fifo-queue", [on("enqueue", { value: 1 }), on("dequeue", { status: "fail" })]],
  ["--checker list-append", [txn(["append", 1, 1]), txn(["r", 1, null], "fail")]],
  ...["--checker rw-register", "--checker isolation", "--model multi-register"].map((it) => [
    it,
    [txn(["w", 1, 1]), txn(["r", 1, null], "info")],
  ]),
])("%s is unknown if every read failed", async (flags, records) => {
  const stdout = expect.stringContaining('"isIdle": true');
  expect(await check(records, `${flags} --json`)).toMatchObject({ exitCode: 2, stdout });
});

test("so is the streaming check", async () => {
  const events = [
    ["invoke", "write", 1],
    ["ok", "write", 1],
    ["invoke", "read", null],
    ["fail", "read", null],
  ];
  const lines = events.map(([type, f, value]) => JSON.stringify({ process: 0, type, f, value }));
  expect(await checkText(lines)).toMatchObject({ exitCode: 2 });
});

test.each([
  [8, 0],
  [9, 1],
])("completions of Kafka transactions that send 8 and poll %i", async (polled, exitCode) => {
  const steps = ["[:send 1 [0 8]]", `[:poll {1 [[0 ${polled}]]}]`];
  const lines = steps.map((it, at) => `{:process ${at} :type :ok :f :txn :value [${it}]}`);
  expect(await checkText(lines)).toMatchObject({ exitCode });
});

test("--op names boolean operations", async () => {
  const records = [on(false, { value: 1 }), on(true, { value: 2 })];
  expect(await check(records, "--op false=write --op true=read")).toMatchObject({ exitCode: 1 });
  expect((await check(records)).stderr).toContain("--op false=");
});

test.each([
  ["linearizable", 1],
  ["linearizable --checker linearizable", 1],
  ["sequential", 0],
  ["causal", 0],
])("--consistency-models %s applies to registers", async (flags, exitCode) => {
  const stale = [write, on("read", { value: null })];
  expect(await check(stale, `--consistency-models ${flags}`)).toMatchObject({ exitCode });
});

test("hints quote the names and values of the file", async () => {
  const { stdout } = await check([on("read", { value: "$(id)", "a `b`": true })]);
  expect(stdout).toContain(`--initial '"$(id)"'`);
  expect(stdout).toContain("--field ignore='a `b`'");
});

test.each([
  [
    0,
    { f: "send", key: "k", value: [0, 8] },
    { f: "poll", value: { from: { k: 0 }, msgs: { k: [[0, 8]] } } },
  ],
  [254, { f: "add-and-get", value: 1 }, { f: "add-and-get", value: 2 }],
])("a result is never taken for a missing argument (%#)", async (exitCode, ...records) => {
  const lines = records.map((it) => JSON.stringify({ process: 0, type: "ok", ...it }));
  expect(await checkText(lines)).toMatchObject({ exitCode });
});
