import { expect, test } from "vitest";
import { SYSTEMS } from "../../systems-under-test/registry.ts";
import { History } from "../core/history/history.ts";
import { withGroups } from "../core/plans/client-groups.ts";
import { caseOf } from "./case.ts";
import { EarlyEnd } from "./early-end.ts";
import { ALL_CAPABILITIES, planOf } from "./plan/plan.ts";
import { runFlagsOf } from "./plan/run-request.ts";

const system = SYSTEMS.find((it) => it.name === "raft-kv");
const group = {
  workload: "register",
  concurrency: 1,
  rate: 1,
  keyCount: 1,
  firstKey: 0,
  fromMs: 0,
  untilMs: 1,
};
const plan = withGroups(planOf(runFlagsOf({}), 1, new Date(0), ALL_CAPABILITIES, system), [group]);

function watched() {
  const [ops, checks] = [[], []];
  const end = new EarlyEnd(caseOf(plan, system));
  end.watch({ suspendFor: (work) => checks.push(work()) }, () => new History([...ops]));
  const add = (op) => end.onOp(ops[ops.push({ index: ops.length, time: ops.length, ...op }) - 1]);
  const readThenHeal = (value) => {
    add({ process: 0, type: "invoke", f: "read", key: 0, value: null });
    add({ process: 0, type: "ok", f: "read", key: 0, value });
    add({ process: "nemesis", type: "info", f: "resume", value: { phase: "stop" } });
    return Promise.all(checks);
  };
  return { add, end, readThenHeal };
}

test("a run ends after the episode with a violation, and never while the next one waits", async () => {
  const { end, readThenHeal } = watched();
  await readThenHeal(null);
  expect(end.isOverAfter(1)).toBe(false);
  await readThenHeal(7);
  expect([end.isOverAfter(1), end.episodeCount]).toEqual([false, undefined]);
  expect([end.isOverAfter(2), end.episodeCount]).toEqual([true, 2]);
});

test("a run ends after a node has exited", () => {
  const { add, end } = watched();
  add({
    process: "nemesis",
    type: "info",
    f: "incident",
    value: { note: "incident", kind: "exited" },
  });
  expect(end.isOverAfter(1)).toBe(true);
});
