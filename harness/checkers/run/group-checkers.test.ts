import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { stats } from "../health/stats.ts";
import { groupCheckers } from "./group-checkers.ts";
import { withoutKnownFailures } from "./known-failures.ts";

const LASTING = { workload: "register", concurrency: 1, fromMs: 0, untilMs: 9 };
const WINDOW = { ...LASTING, workload: "set", untilMs: 5 };
const PLAN = { groups: [LASTING, WINDOW], concurrency: 2, timeLimitMs: 9 };
const IDLE = { valid: "unknown", reason: "idle", details: { isIdle: true } };

/** In each round, both groups write with these outcomes. */
function historyOf(rounds) {
  const ops = rounds.flatMap((outcomes) =>
    outcomes.flatMap((outcome, process) =>
      ["invoke", outcome].map((type) => ({ process, type, f: "write", value: 1 })),
    ),
  );
  return new History(ops.map((it, index) => ({ ...it, index, time: index })));
}

function merged(...results) {
  const groups = PLAN.groups.map((group, at) => ({
    group,
    checkers: [{ name: "own", check: async () => results[at] }],
  }));
  return groupCheckers(PLAN, groups)[0].check(historyOf([["ok", "ok"]]), { timeoutMs: 5_000 });
}

test("a known failure in one group leaves another group undecided", async () => {
  const findings = [{ anomaly: "G2-item", message: "a cycle", ops: [] }];
  const own = await merged({ valid: false, findings }, { valid: "unknown", reason: "timed out" });
  expect(withoutKnownFailures({ own }, ["G2-item"]).results.own).toMatchObject({
    valid: "unknown",
    reason: "timed out",
  });
});

test("an idle group is a gap if it lasts, and is only listed if it has a window", async () => {
  expect(await merged(IDLE, { valid: true })).toMatchObject({
    valid: "unknown",
    gaps: [{ reason: "idle" }],
  });
  expect(await merged({ valid: true }, IDLE)).toMatchObject({
    valid: true,
    notTested: [{ kind: "few-successes" }],
  });
});

test("a window without a success is a gap only if the system served other writes meanwhile", async () => {
  const check = (other) =>
    stats({ plan: PLAN }).check(historyOf([["ok"], ...new Array(30).fill([other, "fail"])]));
  expect(await check("ok")).toMatchObject({
    valid: "unknown",
    gaps: [{ subject: "operation write of set" }],
  });
  expect(await check("fail")).toMatchObject({
    valid: true,
    notTested: [{ subject: "operation write of set" }],
  });
});
