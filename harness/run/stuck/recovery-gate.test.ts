import { expect, test } from "vitest";
import { availability } from "../../checkers/health/availability.ts";
import { NEMESIS } from "../../core/ids.ts";
import { ALL_CAPABILITIES } from "../plan/plan.ts";
import { runFlagsOf } from "../plan/run-request.ts";
import { Journal } from "../runner/journal.ts";
import { builtInCase, builtInPlan } from "../testing/built-in.ts";
import { RecoveryGate } from "./recovery-gate.ts";

const flags = runFlagsOf({ system: "raft-kv", on: "sim", nodeCount: 3, concurrency: 3 });
const usual = builtInCase(builtInPlan(flags, 1, new Date(0), ALL_CAPABILITIES));
const { nodes } = usual.plan;
const ANSWERS = {
  o: { type: "ok" },
  r: { type: "fail", error: "temporarily-unavailable" },
  t: { type: "info", error: "timeout" },
  b: { type: "ok" },
};

/**
 * Each letter is one node's answer to writes: ok, refusal, timeout, ok with a replica that is behind, or "-" if it gets
 * none. Reads always succeed. Returns "back", or the name of the failure.
 */
async function outcome(before, after, { fault = {}, plan = {}, system = {} } = {}) {
  let [nowNs, letters] = [0, before];
  const letterOf = (node) => letters[nodes.indexOf(node)];
  const journal = new Journal({ now: () => nowNs }, (op) => gate.onOp(op));
  const call = async (node, { arguments: [keys] }) => ({
    value: keys.map((key) => (letterOf(node) === "b" ? null : Number(key.split("-")[1]))),
  });
  const gate = new RecoveryGate(
    { ...usual, plan: { ...usual.plan, ...plan }, system: { ...usual.system, ...system } },
    {
      clientNodes: nodes,
      cluster: { nodes, processes: { state: () => "running", isCorrupted: () => false } },
      openClient: async (_, node) => ({ invoke: async () => ANSWERS[letterOf(node)], close() {} }),
      openSession: () => ({ call, close() {} }),
      interrupt: new AbortController().signal,
      journal: () => journal,
      log() {},
    },
  );
  let round = 0;
  const work = async () => {
    nowNs += 2e9;
    round++;
    for (const [thread, letter] of [...letters].entries())
      for (const f of letter === "-" ? ["read"] : ["read", "write"]) {
        const op = { process: 3 * round + thread, f, value: 1 };
        journal.record({ ...op, type: "invoke" });
        journal.record({ ...op, ...ANSWERS[f === "read" ? "o" : letter] });
      }
    await new Promise(setImmediate);
  };
  const record = (phase, outcome) => {
    const value = { fault: "kill", phase, outcome, target: "", nodes, description: "", ...fault };
    journal.record({ process: NEMESIS, type: "info", f: phase, value });
  };
  await work();
  record("start", "installed");
  record("stop", "healed");
  letters = after;
  while (gate.stuckNs === null && round < 40) {
    if (gate.heldUntilNs(nowNs) === null) return "back";
    await work();
  }
  return (await availability().check(journal.history())).doubts.map((it) => it.name).join();
}

const audited = { plan: { audit: { operation: "write" } } };
const removal = { fault: "membership", effect: { changes: [{ add: [], remove: [nodes[2]] }] } };

test.each([
  ["ooo", "oot", {}, "stuck: a node does not serve"],
  ["ooo", "oor", {}, "stuck: a node does not serve"],
  ["orr", "rot", audited, "stuck: a node does not serve"],
  ["ooo", "oob", audited, "stuck: a replica gets no writes"],
  ["orr", "rrr", {}, "no-recovery: write not served"],
])("answers that change from %s to %s are one failure", async (before, after, options, name) => {
  expect(await outcome(before, after, options)).toBe(`availability/${name}`);
});

test.each([
  ["a leader that became a follower", "orr", "ror", {}],
  ["the first follower that is seen", "o--", "ror", {}],
  ["a node whose writes are used up", "ooo", "---", {}],
  ["a node that never had a copy", "oob", "oob", audited],
  [
    "a replica that awaits repair",
    "ooo",
    "oob",
    { ...audited, system: { repairsOnRequest: true } },
  ],
  ["a removed member", "ooo", "oot", { fault: removal }],
  ["a node under another fault", "ooo", "oot", { fault: { outcome: "installed" } }],
  ["a node that needs an operator", "ooo", "oot", { system: { needsOperator: true } }],
  [
    "a node after a fault beyond the claim",
    "ooo",
    "oot",
    { plan: { faultsBeyondClaim: ["kill"] } },
  ],
])("%s is not stuck", async (_, before, after, options) => {
  expect(await outcome(before, after, options)).toBe("back");
});
