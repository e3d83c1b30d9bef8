import { expect, test } from "vitest";
import { runOnFakeNodes, verdictOn } from "../testing/fake-nodes.ts";
import { uniqueIds } from "./unique-ids.ts";

test("tutorial: ids may be anything, but no two are equal", async () => {
  let last = 0;
  const requested = [];
  const { results } = await runOnFakeNodes(uniqueIds, (node, body) => {
    requested.push(body);
    return { type: "generate_ok", id: { node, last: last++ } };
  });
  expect(requested[0]).toEqual({ type: "generate" });
  expect(results).toEqual([
    { valid: true, details: { attempted: 300, acknowledged: 300, duplicated: 0 } },
  ]);
});

test("detects per-node counters, and cites both operations", async () => {
  const counts = [0, 0, 0];
  const { history, results } = await runOnFakeNodes(uniqueIds, (node) => ({
    type: "generate_ok",
    id: counts[node]++,
  }));
  const [{ findings, valid }] = results;
  expect(valid).toBe(false);
  const [{ anomaly, ops }] = findings;
  expect(anomaly).toBe("duplicated-id");
  const [first, second] = ops.map((at) => history.ops[at]);
  expect(first.value).toBe(second.value);
  expect(first.node).not.toBe(second.node);
});

test("the result is unknown if no node replies", async () => {
  const refuse = () => ({ type: "error", code: 10 });
  expect(await verdictOn(uniqueIds, refuse)).toEqual({ valid: "unknown", anomalies: [] });
});
