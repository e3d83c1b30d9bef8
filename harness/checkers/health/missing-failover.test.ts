import { expect, test } from "vitest";
import { History } from "../../core/history/history.ts";
import { missingFailover } from "./missing-failover.ts";

function hintAfter(...records) {
  const usual = { fault: "kill", target: "one", nodes: ["n1"], description: "n1", evidence: {} };
  const ops = [{ phase: "start", outcome: "installed" }, ...records].map((record, index) => {
    return {
      index,
      time: index,
      process: "nemesis",
      type: "info",
      f: "kill",
      value: { ...usual, ...record },
    };
  });
  return missingFailover(new History(ops), { leader: "reported", timeoutMs: 30_000 })[0]?.hint;
}

const outage = (afterMs) => ({
  phase: "stop",
  outcome: "healed",
  failover: { from: "n1", to: null, afterMs },
});

test("the advice depends on why there was no failover", () => {
  expect(hintAfter()).toContain("kill:target=leader");
  expect(hintAfter(outage(500))).toContain("kill:target=leader");
  expect(hintAfter(outage(30_000))).toContain("--failover-timeout");
  expect(hintAfter({ phase: "start", outcome: "skipped", target: "leader" })).toContain("isLeader");
});
