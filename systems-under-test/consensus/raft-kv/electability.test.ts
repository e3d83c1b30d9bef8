import { expect, test } from "vitest";
import type { NodeId } from "../../../harness/core/ids.ts";
import { createElectability } from "./electability.ts";
import { appendEntries, noops, startLoneNode } from "./testing/lone-node.ts";

/** A node whose log has entries of these terms, with the given commit index. */
function nodeWith(self: NodeId, terms: readonly number[], commitIndex = 0) {
  const { node } = startLoneNode({ self, terms });
  const last = { index: terms.length, term: terms.at(-1) ?? 0 };
  if (commitIndex > 0)
    node.onMessage("n4", appendEntries(terms.at(-1) ?? 1, last, [], commitIndex));
  return node;
}

test("tutorial: reports a node that lacks a committed entry but could be elected", () => {
  const { observe } = createElectability();
  expect(observe("n1", nodeWith("n1", [1, 1], 2))).toBeNull();
  expect(observe("n2", nodeWith("n2", [1]))).toBeNull();
  expect(observe("n3", nodeWith("n3", [1]))).toBeNull();
  expect(observe("n4", nodeWith("n4", [1]))).toBe(
    "unsafe-election: n4 lacks entry 2 of term 1, which n1 committed, but could be elected by n2 n3 n4",
  );
});

test("reports a node that has lost an entry that it committed itself", () => {
  const { observe } = createElectability();
  for (const peer of ["n1", "n2"]) observe(peer, nodeWith(peer, []));
  expect(observe("n3", nodeWith("n3", [2], 1))).toBeNull();
  expect(observe("n3", nodeWith("n3", []))).toBe(
    "unsafe-election: n3 has lost entry 1 of term 2, which it committed itself, but could be elected by n1 n2 n3",
  );
});

test("a node with a later last term could win even if it lacks entries", () => {
  const { observe } = createElectability();
  observe("n1", nodeWith("n1", [1, 1, 1], 3));
  expect(observe("n3", nodeWith("n3", [1, 2]))).toBeNull();
  observe("n2", nodeWith("n2", [1, 1, 1]));
  expect(observe("n3", nodeWith("n3", [1, 2]))).toMatch(
    /^unsafe-election: n3 lacks .* by n1 n3 n2$/,
  );
});

test("an entry is safe once a majority has it", () => {
  const { observe } = createElectability();
  for (const self of ["n1", "n2", "n3"]) observe(self, nodeWith(self, [1, 1], 2));
  expect(observe("n4", nodeWith("n4", [1]))).toBeNull();
  expect(observe("n5", nodeWith("n5", []))).toBeNull();
});

test("the candidate's latest configuration determines the quorum", () => {
  const { observe } = createElectability();
  for (const self of ["n1", "n2", "n3"]) observe(self, nodeWith(self, [1, 1], 2));
  const { node } = startLoneNode({ self: "n4", terms: [1] });
  observe("n5", nodeWith("n5", []));
  expect(observe("n4", node)).toBeNull();
  const configuration = { voters: ["n4", "n5"], next: null };
  const entry = { index: 2, term: 2, command: { op: "configure", configuration } } as const;
  node.onMessage("n5", appendEntries(2, { index: 1, term: 1 }, [entry]));
  expect(observe("n4", node)).toMatch(/^unsafe-election: n4 lacks /);
});

test("entries covered by a snapshot do not count as missing", () => {
  const { observe } = createElectability();
  const settings = { "snapshot-every": "2" };
  const { env, node } = startLoneNode({ self: "n1", settings });
  node.onMessage("n4", appendEntries(1, { index: 0, term: 0 }, noops([1, 1]), 2));
  env.finishSyncs();
  expect(node.log.baseIndex).toBe(2);
  expect(observe("n1", node)).toBeNull();
  expect(observe("n1", node)).toBeNull();
});
