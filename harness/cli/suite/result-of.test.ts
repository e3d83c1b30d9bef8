import { expect, test } from "vitest";
import { resultOf } from "./result-of.ts";

const JOB = { suite: "s", night: "n", cell: "c", args: ["run"], seed: 1, attempt: 1, limitMs: 1 };

/** Of a cell with a run for each list of checkers that say unknown. */
function resultWithDoubts(...runs) {
  const verdicts = runs.map((doubting) => ({
    valid: "unknown",
    reason: `${doubting} cannot say`,
    seed: 1,
    workload: "register",
    checkers: {
      stats: { valid: true },
      ...Object.fromEntries(doubting.map((name) => [name, { valid: "unknown" }])),
    },
    ops: { total: { invoked: 2, ok: 1, info: 0 } },
    nemesis: {},
    incidents: [],
    problems: [],
    reproduce: "npx faultline run",
  }));
  const ended = { exitCode: 2, signal: null, isLate: false, stderr: "", durationMs: 1 };
  return resultOf(JOB, { ...ended, folder: null, stdout: JSON.stringify(verdicts) });
}

test("tutorial: a run of which nothing is in doubt but its faults was too thin", () => {
  expect(resultWithDoubts(["nemesis"])).toMatchObject({ outcome: "unknown", isTooThin: true });
});

test("any other doubt, in any run of the cell, is the one that counts", () => {
  expect(resultWithDoubts(["nemesis", "nodes"]).isTooThin).toBeUndefined();
  const { isTooThin, reason } = resultWithDoubts(["nemesis"], ["linearizable"]);
  expect([isTooThin, reason]).toEqual([undefined, "linearizable cannot say"]);
});
