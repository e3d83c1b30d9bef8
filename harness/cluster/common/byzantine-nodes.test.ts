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
  const others = { inject: record("inject"), heal: record("heal") };
  return { nodeFaults: byzantine.addTo(others), done };
}

test("tutorial: a Byzantine program replaces the node until the fault is healed", async () => {
  const { nodeFaults, done } = start([0, 3, 9]);
  expect(await nodeFaults.inject("n1", { kind: "byzantine" })).toMatchObject({
    holds: true,
    evidence: { lies: 3 },
  });
  expect(await nodeFaults.heal("n1", "byzantine")).toMatchObject({ evidence: { lies: 9 } });
  expect(done).toEqual([
    "kill n1 as Byzantine",
    "restart n1 as Byzantine",
    "kill n1",
    "restart n1",
  ]);
  expect(await nodeFaults.heal("n1", "byzantine")).toEqual({ holds: true, evidence: null });
});

test("verification fails if the Byzantine node sends no false message", async () => {
  const { nodeFaults } = start([]);
  expect((await nodeFaults.inject("n1", { kind: "byzantine" })).holds).toBe(false);
});

test("passes all other faults on to the driver", async () => {
  const { nodeFaults, done } = start([]);
  await nodeFaults.inject("n1", { kind: "disk-full" });
  await nodeFaults.heal("n1", "disk-full");
  expect(done).toEqual(["inject n1", "heal n1"]);
});
