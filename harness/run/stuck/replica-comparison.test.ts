import { expect, test } from "vitest";
import { NEMESIS, NS_PER_MS } from "../../core/ids.ts";
import { VirtualClock } from "../runner/testing/virtual-clock.ts";
import { ReplicaComparison } from "./replica-comparison.ts";

const NODES = ["n1", "n2", "n3"];
const PLAN = { concurrency: 1, groups: [{ concurrency: 1, isAudited: true }] };

/** @param onLast what n3 has for the key at a time. The other nodes have 1. */
function compared(onLast, { isMarked = true } = {}) {
  const clock = new VirtualClock();
  const copyOf = (node, key) => {
    if (node !== "n3") return 1;
    return key === "k" ? onLast(clock.now() / NS_PER_MS) : isMarked ? 1 : null;
  };
  const call = async (node, { arguments: [keys] }) => ({
    type: "ok",
    value: keys.map((key) => copyOf(node, key)),
  });
  const comparison = new ReplicaComparison(PLAN, 20_000);
  comparison.onOp({ type: "invoke", f: "write", key: "k", process: 0 });
  return clock.runUntil(
    comparison.compare(NODES, {
      clock,
      interrupt: new AbortController().signal,
      openSession: () => ({ call, close() {} }),
      openClient: async () => ({ invoke: async () => ({ type: "ok" }), close() {} }),
    }),
  );
}

test.each([null, 2])("a replica that keeps %s has diverged", async (value) => {
  expect(await compared(() => value)).toMatchObject({
    key: "k",
    values: { n1: 1, n2: 1, n3: value },
  });
});

test.each([
  ["agrees", () => 1],
  ["catches up just before the timeout", (ms) => (ms < 19_000 ? null : 1)],
  ["is still applying writes to the key", (ms) => 2 + Math.floor(ms)],
  ["is not meant to store the key", () => false],
])("a replica that %s has not diverged", async (_, onLast) => {
  expect(await compared(onLast)).toBeNull();
});

test("a replica that lacks the marker may only be behind", async () => {
  expect(await compared(() => null, { isMarked: false })).toBeNull();
});

test("a comparison also reads the newest keys of earlier episodes, unknown outcomes, and old keys after a crash", async () => {
  const comparison = new ReplicaComparison(PLAN, 20_000);
  let read = [];
  const call = async (_, { arguments: [keys] }) => {
    read = keys;
    return { type: "ok", value: keys.map(() => 1) };
  };
  const { signal: interrupt } = new AbortController();
  const options = { interrupt, openSession: () => ({ call, close() {} }) };
  for (let key = 0; key < 100; key++)
    for (const type of ["invoke", key === 50 ? "info" : "ok"])
      comparison.onOp({ type, f: "write", key, process: 0 });
  await comparison.compare(NODES, options);
  await comparison.compare(NODES, options);
  expect(["0", "49", "50", "99"].filter((it) => read.includes(it))).toEqual(["50", "99"]);
  const record = { fault: "kill", phase: "start", target: "one", description: "", evidence: null };
  const value = { ...record, outcome: "installed", nodes: ["n1"] };
  comparison.onOp({ process: NEMESIS, type: "info", f: "kill", value });
  await comparison.compare(NODES, options);
  expect(["0", "1"].filter((it) => read.includes(it))).toEqual(["0"]);
});
