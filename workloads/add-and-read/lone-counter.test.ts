import { expect, test } from "vitest";
import { gCounter } from "../g-counter/g-counter.ts";
import { pnCounter } from "../pn-counter/pn-counter.ts";
import { runOnFakeNodes, verdictOn } from "../testing/fake-nodes.ts";

/** Three fake nodes that share a counter, with an optional bug. */
function nodes(bug = "none") {
  const sums = [0, 0, 0];
  let adds = 0;
  return (node, { delta, type }) => {
    if (type === "read") {
      const isWrong = bug === "invents" || (bug === "counts twice for a while" && adds < 50);
      return { type: "read_ok", value: sums[node] + (isWrong ? 1e6 : 0) };
    }
    adds++;
    const times = { loses: adds % 50 === 0 ? 0 : 1, repeats: adds % 50 === 0 ? 2 : 1 }[bug] ?? 1;
    const hears = (at) => bug !== "tells not all" || at < 2 || adds % 50 > 0;
    for (const at of sums.keys()) if (hears(at)) sums[at] += times * delta;
    return { type: "add_ok" };
  };
}

test.each([
  ["g-counter", gCounter, 0],
  ["pn-counter", pnCounter, -5],
])("tutorial: a %s has the sum of all adds", async (_, workload, least) => {
  const requested = new Set();
  const deltas = [];
  const response = nodes();
  const { results } = await runOnFakeNodes(workload, (node, body) => {
    requested.add(Object.keys(body).join());
    if (body.type === "add") deltas.push(body.delta);
    return response(node, body);
  });
  expect([...requested].sort()).toEqual(["type", "type,delta"]);
  expect([Math.min(...deltas), Math.max(...deltas)]).toEqual([least, 4]);
  expect(results).toMatchObject([{ valid: true }]);
});

test.each([
  ["loses", gCounter, "lost-write"],
  ["repeats", gCounter, "repeated-write"],
  ["loses", pnCounter, "wrong-total"],
  ["repeats", pnCounter, "wrong-total"],
  ["tells not all", gCounter, "divergence"],
  ["tells not all", pnCounter, "divergence"],
  ["invents", gCounter, "repeated-write"],
  ["invents", pnCounter, "wrong-total"],
])("detects a counter that %s", async (bug, workload, anomaly) => {
  const { anomalies, valid } = await verdictOn(workload, nodes(bug));
  expect(valid).toBe(false);
  expect(anomalies).toContain(anomaly);
});

test("only final reads are checked, as in Maelstrom", async () => {
  const { valid } = await verdictOn(gCounter, nodes("counts twice for a while"));
  expect(valid).toBe(true);
});
