import { expect, test } from "vitest";
import { serialHistory } from "../../../workloads/testing/serial-history.ts";
import { BUDGET } from "../testing/histories.ts";
import { jobsChecker } from "./checker.ts";

const submit = (value, more = {}) => ({ f: "submit", key: "0", value, ...more });
const receive = (job, more = {}) => ({
  f: "receive",
  key: "0",
  result: { job, visibilityMs: 300, maxDeliveries: 2 },
  ...more,
});
const list = (contents = {}, more = {}) => ({
  f: "list",
  key: "0",
  result: { visible: [], inFlight: [], dead: [], ...contents },
  ...more,
});
const ACK = { f: "ack" };
const NACK = { f: "nack" };
const OTHER = { process: 1 };
const LATE = { afterMs: 300 };
const check = (claimed, steps) => jobsChecker(claimed).check(serialHistory(steps), BUDGET);

const TAKEN = [submit(1), receive(1)];

test.each([
  ["after a nack", [NACK, receive(1), ACK, list()], 1],
  ["after the timeout", [receive(1, LATE), NACK, list({ dead: [1] })], 1],
  [
    "after an indeterminate ack",
    [{ ...ACK, type: "info" }, receive(1, { ...LATE, ...OTHER }), list()],
    1,
  ],
  [
    "to an unknown worker",
    [NACK, { f: "receive", key: "0", type: "info" }, list({ dead: [1] }, OTHER)],
    0,
  ],
])("a job may be delivered again %s", async (_, steps, redelivered) => {
  const result = await check(["linearizable"], [...TAKEN, ...steps]);
  expect(result).toMatchObject({ valid: true, details: { redelivered } });
});

test.each([
  ["early-redelivery", [...TAKEN, receive(1, OTHER)]],
  ["early-redelivery", [...TAKEN, { ...NACK, type: "fail" }, receive(1, OTHER)]],
  ["too-many-deliveries", [...TAKEN, NACK, receive(1), NACK, receive(1)]],
  ["early-dead-letter", [...TAKEN, NACK, list({ dead: [1] })]],
  ["acknowledged-job-returned", [...TAKEN, ACK, receive(1, LATE)]],
  ["acknowledged-job-returned", [...TAKEN, ACK, list({ visible: [1] })]],
  ["stuck-job", [...TAKEN, list({ inFlight: [1] }), list({ inFlight: [1] }, { afterMs: 6_000 })]],
  ["unexpected-job", [...TAKEN, receive(2)]],
  ["unexpected-job", [submit(1, { type: "fail" }), list({ visible: [1] })]],
])("%s is a violation whatever the system claims", async (anomaly, steps) => {
  expect(await check([], steps)).toMatchObject({ valid: false, findings: [{ anomaly }] });
});

test.each([
  ["lost-write", "no-lost-writes", [...TAKEN, NACK, list()]],
  ["reordered-jobs", "sequential", [...TAKEN, submit(2), receive(2), receive(1, LATE)]],
])("%s is a violation only of %s", async (anomaly, model, steps) => {
  expect(await check([model], steps)).toMatchObject({ valid: false, findings: [{ anomaly }] });
  expect(await check([], steps)).toMatchObject({
    valid: true,
    details: { models: { [model]: false } },
  });
});

test("a job in flight is not stuck if the queue may have only just recovered", async () => {
  const late = list({ inFlight: [1] }, { afterMs: 6_000 });
  expect(await check(null, [...TAKEN, late])).toMatchObject({ valid: true });
});

test("the result is unknown if no list follows an unfinished job", async () => {
  expect(await check(null, [list(), ...TAKEN])).toMatchObject({ valid: "unknown" });
});
