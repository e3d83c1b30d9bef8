import { expect, test } from "vitest";
import type { Json } from "../../../harness/core/values/json.ts";
import { TestEnv } from "../../kit/testing/test-env.ts";
import { twoPhaseCommit } from "./system.ts";

/** A log that survived a kill but that a power loss could still erase. */
const COMMITTED: Json = { kind: "commit", id: "n1.1.1", participants: ["n2"] };
const PREPARED: Json = {
  kind: "prepared",
  id: "n2.1.1",
  coordinator: "n2",
  participants: ["n1"],
  operations: [["append", "1", 7]],
};

test("a decision recovered after a kill is sent only once it is durable", () => {
  const { env, node } = started([COMMITTED]);
  node.onTimer();
  node.onMessage("n2", { type: "inquire", id: "n1.1.1" });
  expect(env.takeSent("decision")).toEqual([]);
  env.finishSyncs();
  const reported = { to: "n2", body: { type: "decision", id: "n1.1.1", commit: true } };
  expect(env.takeSent("decision")).toEqual([reported]);
});

test("a recovered vote is resent only once it is durable", () => {
  const { env, node } = started([PREPARED]);
  const prepare = { type: "prepare", id: "n2.1.1", participants: ["n1"], boot: 1 };
  node.onMessage("n2", prepare);
  expect(env.takeSent("vote")).toEqual([]);
  env.finishSyncs();
  node.onMessage("n2", prepare);
  expect(env.takeSent("vote")).toMatchObject([{ to: "n2", body: { yes: true } }]);
});

test("a decision received before any inquiry ends a wait that was noted before the crash", () => {
  const { env, node } = started([PREPARED]);
  env.finishSyncs();
  node.onMessage("n2", { type: "decision", id: "n2.1.1", commit: true });
  expect(env.notes).toEqual(["unblocked"]);
});

/** A node whose boot number is not durable yet. */
function started(log: readonly Json[]) {
  const env = new TestEnv("n1", ["n2", "n3"]);
  const node = twoPhaseCommit.nodes.create(env, { bugs: new Set(), settings: {} });
  node.onStart(new Map([["log", log]]));
  return { env, node };
}
