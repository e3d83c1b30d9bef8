import { expect, test } from "vitest";
import { runOnFakeNodes, verdictOn } from "../testing/fake-nodes.ts";
import { gSet } from "./g-set.ts";

/** Three fake nodes that share a set, with an optional bug. */
function nodes(bug = "none") {
  const own = [[], [], []];
  return (node, { type, element }) => {
    if (type === "read") {
      const value = [...own[node]];
      if (bug === "repeats") value.push(...value.slice(0, 1));
      if (bug === "invents") value.push(-7);
      return { type: "read_ok", value };
    }
    for (const [at, set] of own.entries())
      if (bug === "loses" ? element % 10 > 2 : bug !== "keeps to itself" || at === node)
        set.push(element);
    return bug === "refuses and keeps" ? { type: "error", code: 14 } : { type: "add_ok" };
  };
}

test("tutorial: every added element reaches every node", async () => {
  const requested = new Set();
  const response = nodes();
  const { results } = await runOnFakeNodes(gSet, (node, body) => {
    requested.add(Object.keys(body).join());
    return response(node, body);
  });
  expect([...requested].sort()).toEqual(["type", "type,element"]);
  expect(results).toMatchObject([{ valid: true }]);
});

test.each([
  ["loses", "lost-write"],
  ["keeps to itself", "divergence"],
  ["refuses and keeps", "aborted-read"],
  ["repeats", "duplicated-element"],
  ["invents", "thin-air-read"],
])("detects a set that %s", async (bug, anomaly) => {
  expect(await verdictOn(gSet, nodes(bug))).toEqual({ valid: false, anomalies: [anomaly] });
});
