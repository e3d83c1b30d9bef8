import { expect, test } from "vitest";
import { TestCluster } from "../../kit/testing/test-cluster.ts";
import { referenceStore } from "./system.ts";

function start() {
  const cluster = new TestCluster({ system: referenceStore, nodeCount: 3 });
  cluster.runForMs(5);
  return { ask: (node, txn) => cluster.ask(node, { type: "txn", txn }), cluster };
}

test("tutorial: any node serves transactions on lists and registers", () => {
  const { ask, cluster } = start();
  expect(
    ask("n1", [
      ["append", 1, 7],
      ["r", 1, null],
    ]),
  ).toMatchObject({
    type: "txn_ok",
    txn: [
      ["append", 1, 7],
      ["r", 1, [7]],
    ],
  });
  expect(
    ask("n3", [
      ["append", 1, 8],
      ["w", "x", "blue"],
    ]),
  ).toMatchObject({ type: "txn_ok" });
  expect(
    ask("n2", [
      ["r", 1, null],
      ["r", "x", null],
      ["r", "y", null],
    ]),
  ).toMatchObject({
    txn: [
      ["r", 1, [7, 8]],
      ["r", "x", "blue"],
      ["r", "y", null],
    ],
  });
  expect(cluster.view("n1")).toMatchObject({ role: "store", leader: true, commits: 3, open: 0 });
  expect(cluster.view("n2")).toMatchObject({ role: "relay", leader: false, commits: 0 });
});

test("acknowledged transactions survive a crash", () => {
  const { ask, cluster } = start();
  ask("n2", [["append", 1, 7]]);
  cluster.crash("n1");
  cluster.restart("n1");
  cluster.runForMs(20);
  expect(ask("n2", [["r", 1, null]])).toMatchObject({ txn: [["r", 1, [7]]] });
});

test("a duplicate request after a restart is not executed again", () => {
  const { ask, cluster } = start();
  const append = { type: "txn", txn: [["append", 1, 7]] };
  cluster.call("c9", 1, "n2", append, () => {});
  cluster.runForMs(100);
  cluster.crash("n1");
  cluster.restart("n1");
  cluster.runForMs(20);
  cluster.call("c9", 1, "n2", append, () => {});
  cluster.runForMs(100);
  expect(ask("n2", [["r", 1, null]])).toMatchObject({ txn: [["r", 1, [7]]] });
});

test("an invalid transaction is rejected with a definite error", () => {
  const { ask, cluster } = start();
  expect(ask("n1", [["cas", 1, 2]])).toMatchObject({ type: "error", code: 12 });
  expect(ask("n2", "banana")).toMatchObject({ type: "error", code: 12 });
  expect(cluster.ask("n1", { type: "read", key: 1 })).toMatchObject({
    type: "error",
    code: 10,
    text: expect.stringContaining("txn"),
  });
});
