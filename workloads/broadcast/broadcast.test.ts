import { expect, test } from "vitest";
import { runOnFakeNodes, verdictOn } from "../testing/fake-nodes.ts";
import { broadcast } from "./broadcast.ts";
import { topologyOf } from "./topologies.ts";

/** Three fake nodes that replicate instantly. `bug` affects node 2. */
function nodes(bug = "none") {
  const known = [new Set(), new Set(), new Set()];
  return (node, { type, message }) => {
    if (type === "broadcast") {
      const isMissed = message % 10 === 8;
      for (const [at, own] of known.entries()) {
        if (bug === "does not forward" && isMissed && at !== node) continue;
        if (bug === "forgets" && isMissed) continue;
        own.add(message);
      }
      if (bug === "refuses and keeps" && isMissed) return { type: "error", code: 11 };
      return { type: "broadcast_ok" };
    }
    const messages = [...known[node]];
    if (bug === "repeats" && node === 2) messages.push(...messages.slice(0, 1));
    if (bug === "invents" && node === 2) messages.push("banana");
    return { type: "read_ok", messages };
  };
}

test("tutorial: a message eventually reaches every node", async () => {
  const requested = new Set();
  const response = nodes();
  const { history, results } = await runOnFakeNodes(broadcast, (node, body) => {
    requested.add(Object.keys(body).join());
    return response(node, body);
  });
  expect([...requested].sort()).toEqual(["type", "type,message"]);
  expect(results[0]).toMatchObject({ valid: true, details: { lost: 0, stale: 0, neverRead: 0 } });
  expect(history.operations.slice(-3).map(({ invoke }) => invoke.f)).toEqual(Array(3).fill("read"));
});

test.each([
  ["does not forward", "divergence"],
  ["forgets", "lost-write"],
  ["refuses and keeps", "aborted-read"],
  ["repeats", "duplicated-element"],
  ["invents", "thin-air-read"],
])("detects a node that %s", async (bug, anomaly) => {
  expect(await verdictOn(broadcast, nodes(bug))).toEqual({ valid: false, anomalies: [anomaly] });
});

test("counts stale and never-read messages", async () => {
  const response = nodes();
  let reads = 0;
  const late = (node, body) => {
    const reply = response(node, body);
    // The final reads contain every message.
    const isLate = body.type === "read" && ++reads < 100;
    return isLate ? { ...reply, messages: reply.messages.slice(0, -1) } : reply;
  };
  const [{ details, valid }] = (await runOnFakeNodes(broadcast, late)).results;
  expect(valid).toBe(true);
  expect(details.stale).toBeGreaterThan(10);
  expect(details.stableLatencyMs.max).toBeGreaterThan(0);

  const mute = (node, body) =>
    body.type === "read" ? { type: "error", code: 11 } : response(node, body);
  const [unread] = (await runOnFakeNodes(broadcast, mute)).results;
  expect(unread.valid).toBe("unknown");
  expect(unread.details.neverRead).toBe(unread.details.acknowledged);
});

test("topologies match Maelstrom's", () => {
  const names = ["a", "b", "c", "d", "e"];
  expect(broadcast.introduction({ nodes: names })).toEqual({
    type: "topology",
    topology: { a: ["d", "b"], b: ["e", "c", "a"], c: ["b"], d: ["a", "e"], e: ["b", "d"] },
  });
  expect(topologyOf("line", names)).toEqual({
    ...{ a: ["b"], b: ["a", "c"], c: ["b", "d"] },
    ...{ d: ["c", "e"], e: ["d"] },
  });
  expect(topologyOf("tree", names)).toEqual({
    ...{ a: ["b", "c"], b: ["a", "d", "e"] },
    ...{ c: ["a"], d: ["b"], e: ["b"] },
  });
  expect(topologyOf("tree4", names)).toMatchObject({ a: ["b", "c", "d", "e"], e: ["a"] });
  expect(topologyOf("total", names).b).toEqual(["a", "c", "d", "e"]);
  expect(topologyOf("line", ["a"])).toEqual({});
  expect(topologyOf("grid", ["a"])).toEqual({ a: [] });
});
