import { expect, test } from "vitest";
import { faultBands } from "../../core/faults/fault-bands.ts";
import { noteOp } from "../../core/history/notes.ts";
import { reportFindingsOf } from "../../report/facts/report-findings.ts";
import { runData } from "../../report/testing/run-fixture.ts";
import { at, historyOf } from "../../report/testing/synthetic-run.ts";
import { counterBounds } from "../collections/counters/counter.ts";
import { setFull } from "../collections/sets/set-full.ts";
import { logChecker } from "../kafka/checker.ts";
import { linearizable } from "../linearizability/linearizable.ts";
import { BUDGET } from "../testing/histories.ts";
import { listAppend as listAppendChecker } from "../transactions/list-append.ts";
import { explainViolation } from "./explain.ts";

const call = (second, f, value, result = value, process = 0) => [
  { process, type: "invoke", f, value, time: at(second) },
  { process, type: "ok", f, value: result, time: at(second + 0.1) },
];

/** The fault is requested at `from`, verified half a second later, and healed at `to`. */
function fault(name, from, to) {
  const record = { fault: name, target: "one", nodes: ["n1"], description: "n1", evidence: {} };
  const line = (f, second, value) => ({
    process: "nemesis",
    type: "info",
    f,
    value,
    time: at(second),
  });
  return [
    line(`start-${name}`, from, null),
    line(`start-${name}`, from + 0.5, { ...record, phase: "start", outcome: "installed" }),
    line(`stop-${name}`, to, { ...record, phase: "stop", outcome: "healed" }),
  ];
}

const FAULTS = [...fault("pause", 1, 2), ...fault("kill", 4, 5), ...fault("partition", 8, 9)];
const FINAL = { ...noteOp({ note: "final-phase" }), time: at(19) };

async function explained(checker, calls, driver = "local") {
  const history = historyOf([...FAULTS, ...calls.flat(), FINAL]);
  const result = explainViolation(
    checker.name,
    await checker.check(history, BUDGET),
    history,
    driver,
  );
  const blamed = result.findings[0].blame?.faults.map(({ fault: name }) => name);
  return { history, result, blamed };
}

const SET = setFull({ claimed: null });
const finalReads = (value) => [call(20, "read", null, value), call(20, "read", null, value, 1)];

test("a lost element is blamed on the fault before the first read that misses it, not on the last fault", async () => {
  const calls = [call(3, "add", 7), call(6, "read", null, []), ...finalReads([])];
  const { blamed, history, result } = await explained(SET, calls);
  expect(blamed).toEqual(["kill"]);
  const [finding] = reportFindingsOf(runData(history, { checkers: { set: result } }));
  expect(finding.faultContext).toBe(
    "kill (n1) at 4.000 s. The write was acknowledged at 3.100 s (line 5) and first missed at 6.000 s (line 9).",
  );
});

test("the reason starts with the total of lost elements", async () => {
  const adds = [7, 8, 9].map((element) => call(element - 7, "add", element));
  const { result } = await explained(SET, [...adds, ...finalReads([8])]);
  expect(result.lostWrites).toEqual({ lost: 2, acknowledged: 3 });
  expect(result.reason).toMatch(/^2 of 3 acknowledged writes were lost\. /);
});

test("a fault is not blamed if the write was still read after it", async () => {
  const calls = [call(0, "add", 7), call(3, "read", null, [7]), call(6, "read", null, [])];
  expect((await explained(SET, [...calls, ...finalReads([])])).blamed).toEqual(["kill"]);
});

test("if a lagging replica missed the write before any fault, the next fault is blamed", async () => {
  const reads = [3.2, 6].map((second) => call(second, "read", null, [], 1));
  const calls = [call(3, "add", 7), ...reads, ...finalReads([])];
  const { blamed, history, result } = await explained(SET, calls);
  expect(blamed).toEqual(["kill"]);
  expect(history.opWithIndex(result.findings[0].blame.contradicted).time).toBe(at(6));
});

test.each([
  ["at the writer's own node", call(5.7, "read", null, [])],
  ["for longer than a replica lags", call(7.5, "read", null, [], 1)],
])("a later fault is not blamed if the write was already missing %s", async (_, read) => {
  expect((await explained(SET, [call(5.5, "add", 7), read, ...finalReads([])])).blamed).toEqual([]);
});

test("a fault counts from its injection, except in the simulator, which injects when it verifies", async () => {
  const history = historyOf(FAULTS);
  const starts = (driver) => faultBands(history, driver).map(({ fromNs }) => fromNs);
  expect(starts("local")).toEqual([at(1), at(4), at(8)]);
  expect(starts("sim")).toEqual([at(1.5), at(4.5), at(8.5)]);
});

test("a register's lost write is blamed on the fault between the write and the stale read", async () => {
  const checker = linearizable({ model: "cas-register", initial: null });
  const calls = [call(0, "write", 1), call(3, "write", 2), call(6, "read", null, 1)];
  expect((await explained(checker, calls)).blamed).toEqual(["kill"]);
});

test("lost appends are counted from the final reads, and blamed", async () => {
  const checker = listAppendChecker({ consistencyModels: ["strict-serializable"] });
  const append = (second, value) => call(second, "txn", [["append", 0, value]]);
  const read = (second, list) => call(second, "txn", [["r", 0, null]], [["r", 0, list]], 1);
  const calls = [append(0, 1), append(3, 2), read(6, [1]), read(20, [1])];
  const { blamed, result } = await explained(checker, calls);
  expect(blamed).toEqual(["kill"]);
  expect(result.lostWrites).toEqual({ lost: 1, acknowledged: 2 });
  expect(result.reason).toMatch(/^1 of 2 acknowledged writes was lost\. /);
});

test("a register's total counts only the writes that the final reads prove lost", async () => {
  const checker = linearizable({ model: "cas-register", initial: null });
  const calls = [
    call(0, "write", 1),
    call(3, "write", 2),
    call(3.5, "cas", [2, 3]),
    call(6, "read", null, 1),
  ];
  const reasonAfter = async (...more) =>
    (await explained(checker, [...calls, ...more])).result.reason;
  expect(await reasonAfter(...finalReads(1))).toMatch(
    /^At least 2 of 3 acknowledged writes were lost\. /,
  );
  expect(await reasonAfter(...finalReads(3))).not.toContain("were lost");
  expect(await reasonAfter(call(7, "write", 1), ...finalReads(1))).not.toContain("were lost");
});

test("a counter's loss is blamed on the fault before the first low read, and has a lower bound", async () => {
  const checker = counterBounds({ claimed: null });
  const adds = [call(0, "add", 5), call(0.3, "add", 1), call(0.6, "add", 2)];
  const calls = [...adds, call(3, "read", null, 8), call(6, "read", null, 2), ...finalReads(2)];
  const { blamed, history, result } = await explained(checker, calls);
  expect(blamed).toEqual(["kill"]);
  expect(result.reason).toMatch(/^At least 2 of 3 acknowledged writes were lost\. /);
  const [finding] = reportFindingsOf(runData(history, { checkers: { counter: result } }));
  expect(finding.faultContext).toMatch(
    /counter was last high enough at 3.000 s .* too low at 6.000 s/,
  );
  const withDecrement = await explained(checker, [call(2.5, "add", -1), ...adds, ...finalReads(2)]);
  expect(withDecrement.blamed).toBeUndefined();
  expect(withDecrement.result.lostWrites).toBeUndefined();
});

const send = (second, message, offset) =>
  call(second, "send", message, [offset, message]).map((op) => ({ ...op, key: "k" }));
const poll = (second, ...pairs) =>
  call(second, "poll", null, { from: { k: 0 }, msgs: { k: pairs } }, 1);

test.each([
  ["a poll skips it", [send(6, "b", 1), poll(7, [1, "b"]), poll(20, [1, "b"])], ["kill"]],
  ["a send gets its offset", [poll(3.5), send(6, "b", 0)], ["kill"]],
  ["it was polled after the first fault", [poll(6, [0, "a"]), send(10, "b", 0)], ["partition"]],
])("a lost message is blamed if %s", async (_, calls, faults) => {
  expect((await explained(logChecker(), [send(3, "a", 0), ...calls])).blamed).toEqual(faults);
});
