import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { thresholds } from "./thresholds.ts";

/** One client's operations: when each begins and ends, in milliseconds, and how. */
function historyOf(...times) {
  const ops = times.flatMap(([beganMs, endedMs, type = "ok"], nth) => {
    const op = { process: type === "info" ? nth : 0, f: "write", value: nth };
    return [
      { ...op, time: beganMs * 1e6, type: "invoke" },
      { ...op, time: endedMs * 1e6, type },
    ];
  });
  return new History(ops.map((op, index) => ({ index, ...op })));
}

const verdictOn = (limits, history) => thresholds(limits).check(history);

test("tutorial: a run is invalid if it exceeds a limit", async () => {
  const history = historyOf([0, 10], [20, 40], [50, 350]);
  expect(await verdictOn({ "latency-p50": 20, "latency-max": 300 }, history)).toMatchObject({
    valid: true,
    details: { "latency-p50": 20, "latency-max": 300 },
  });
  expect(await verdictOn({ "latency-max": 299 }, history)).toMatchObject({
    valid: false,
    reason: "the slowest operation took 300 ms, but the limit for latency-max is 299 ms.",
    findings: [{ anomaly: "past-threshold", ops: [4, 5] }],
  });
});

test("an outage lasts from one success to the next", async () => {
  const history = historyOf([0, 10], [10, 510, "fail"], [510, 1_510, "fail"], [1_510, 1_520]);
  expect(await verdictOn({ "longest-outage": 1_511 }, history)).toMatchObject({ valid: true });
  expect(await verdictOn({ "longest-outage": 1_500 }, history)).toMatchObject({
    valid: false,
    reason: "nothing succeeded for 1.51 s, but the limit for longest-outage is 1.5 s.",
  });
});

test("recovery counts from each heal that leaves no fault", async () => {
  const fault = { fault: "kill", target: "one", nodes: ["n1"], description: "killed n1" };
  const nemesis = { process: "nemesis", type: "info", f: "kill" };
  const lines = [
    {
      ...nemesis,
      time: 0,
      value: { ...fault, phase: "start", outcome: "installed", evidence: null },
    },
    {
      ...nemesis,
      time: 1e9,
      value: { ...fault, phase: "stop", outcome: "healed", evidence: null },
    },
    { process: 0, f: "write", value: 1, time: 1.1e9, type: "invoke" },
    { process: 0, f: "write", value: 1, time: 1.3e9, type: "ok" },
  ];
  const history = new History(lines.map((op, index) => ({ index, ...op })));
  expect(await verdictOn({ recovery: 300 }, history)).toMatchObject({ valid: true });
  expect(await verdictOn({ recovery: 299 }, history)).toMatchObject({ valid: false });
  expect((await verdictOn({ recovery: 1 }, historyOf([0, 1]))).valid).toBe("unknown");
});
