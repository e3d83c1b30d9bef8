import { expect, test } from "vitest";
import { NodeHolds } from "../../node-holds.ts";
import { FakeCluster } from "../../testing/fake-cluster.ts";
import { upgrade } from "./upgrade.ts";

function start(act = async () => ({ holds: true, evidence: "it answers" })) {
  const cluster = new FakeCluster(3);
  const upgraded = [];
  cluster.nodeFaults.inject = async (node) => {
    upgraded.push(node);
    return act(node);
  };
  const holds = new NodeHolds();
  const nemesis = upgrade.create({ cluster, holds, seed: 1 });
  return { cluster, holds, upgraded, invoke: nemesis.invoke.bind(nemesis) };
}

const NEXT = { target: "next" };

test("tutorial: each node gets the new version once, one after the other", async () => {
  const { invoke, upgraded } = start();
  for (let n = 0; n < 3; n++)
    expect(await invoke("upgrade", NEXT)).toMatchObject({ outcome: "installed" });
  expect([...upgraded].sort()).toEqual(["n1", "n2", "n3"]);
  expect(await invoke("upgrade", NEXT)).toMatchObject({
    outcome: "skipped",
    description: "all nodes are upgraded",
  });
  expect(await invoke("stop-upgrade", null)).toMatchObject({ outcome: "healed" });
});

test("a node that is down or held by another fault is upgraded later", async () => {
  const { cluster, holds, invoke, upgraded } = start();
  cluster.states.set("n1", "down");
  holds.take("n2", "pause");
  await invoke("upgrade", NEXT);
  expect((await invoke("upgrade", NEXT)).description).toBe("no node could be upgraded now");
  expect(upgraded).toEqual(["n3"]);
});

test("a node that does not restart is reported and retried", async () => {
  const { invoke, upgraded } = start(async () => ({ holds: false, evidence: "it is down" }));
  const [first, second] = [await invoke("upgrade", NEXT), await invoke("upgrade", NEXT)];
  expect([first.outcome, second.outcome]).toEqual(["failed", "failed"]);
  expect(upgraded[1]).toBe(upgraded[0]);
});
