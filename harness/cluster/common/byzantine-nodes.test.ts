import { expect, test } from "vitest";
import { ByzantineNodes } from "./byzantine-nodes.ts";

/** A clock whose timers fire immediately. */
const clock = {
  now: () => 0,
  schedule(_, run) {
    queueMicrotask(run);
    return () => {};
  },
};

/** A fake node that reports the given counts of false messages in turn, and a log of the calls made on it. */
function start(lies) {
  const done = [];
  const record = (name) => async (node) => {
    done.push(`${name} ${node}${byzantine.has(node) ? " as Byzantine" : ""}`);
    return { holds: true, evidence: name };
  };
  const byzantine = new ByzantineNodes(
    {
      processes: { kill: record("kill"), restart: record("restart"), state: () => "running" },
      inspect: async () => ({ role: "liar", leader: false, lies: lies.shift() ?? 0 }),
    },
    clock,
  );
  return { byzantine, done };
}

test("tutorial: a Byzantine program replaces the node until the fault is healed", async () => {
  const { byzantine, done } = start([0, 3, 9]);
  expect(await byzantine.inject("n1")).toMatchObject({
    holds: true,
    evidence: { lies: 3 },
  });
  expect(await byzantine.heal("n1")).toMatchObject({ evidence: { lies: 9 } });
  expect(done).toEqual([
    "kill n1 as Byzantine",
    "restart n1 as Byzantine",
    "kill n1",
    "restart n1",
  ]);
  expect(await byzantine.heal("n1")).toEqual({ holds: true, evidence: null });
});

test("verification fails if the Byzantine node sends no false message", async () => {
  const { byzantine } = start([]);
  expect((await byzantine.inject("n1")).holds).toBe(false);
});
