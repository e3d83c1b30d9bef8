import { expect, test } from "vitest";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { compaction } from "./maintenance.ts";

/** A cluster whose nodes respond with the result of `answer`. */
function start(response = () => ({ type: "compact_ok" })) {
  const cluster = new FakeCluster(3);
  const asked = [];
  cluster.openSession = () => ({
    id: "c1",
    close() {},
    async call(node, body) {
      asked.push(`${node} ${body.type}`);
      return response(node);
    },
  });
  const operations = [{ name: "compaction", nodes: cluster.nodes, request: { type: "compact" } }];
  const nemesis = compaction.create({
    cluster,
    seed: 1,
    administered: { administration: {}, operations },
  });
  return { asked, cluster, invoke: nemesis.invoke.bind(nemesis) };
}

test("tutorial: nodes receive the system's maintenance request and acknowledge it", async () => {
  const { asked, cluster, invoke } = start();
  cluster.states.set("n2", "down");
  expect(await invoke("compaction", { target: "all" })).toMatchObject({
    outcome: "installed",
    nodes: ["n1", "n3"],
    description: "compaction of n1 n3",
    effect: { nodes: ["n1", "n3"] },
  });
  expect(asked).toEqual(["n1 compact", "n3 compact"]);
  expect(await invoke("stop-compaction", null)).toMatchObject({ outcome: "healed" });
});

test("an operation that all nodes refuse is skipped", async () => {
  const { invoke } = start(() => ({ type: "error", code: 11, text: "not now" }));
  const record = await invoke("compaction", { nodes: ["n1"] });
  expect(record).toMatchObject({ outcome: "skipped", target: "explicit", nodes: [] });
  expect(record.description).toContain("n1: not now");
});

test("a system without the request does not support the fault", () => {
  const administered = { administration: {} };
  expect(() => compaction.create({ cluster: new FakeCluster(3), seed: 1, administered })).toThrow(
    /'compaction' is not supported here/,
  );
});
