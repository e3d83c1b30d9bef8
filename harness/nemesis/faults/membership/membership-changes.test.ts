import fc from "fast-check";
import { expect, test } from "vitest";
import { random } from "../../../core/random.ts";
import { faultNamed } from "../registry.ts";
import {
  changed,
  changeText,
  MEMBERSHIP_TARGETS,
  randomMembershipChange,
} from "./membership-changes.ts";

const NODES = ["n1", "n2", "n3", "n4", "n5"];

test("tutorial: replace adds one node and removes another", () => {
  const situation = {
    nodes: NODES,
    running: new Set(NODES),
    members: ["n1", "n2", "n3"],
    asked: "n1",
  };
  const change = randomMembershipChange("replace", situation, random(1));
  if (typeof change === "string") throw new Error(change);
  expect(changeText(change)).toMatch(/^n1: \+n[45] -n[123]$/);
  expect(changed(situation.members, change)).toHaveLength(3);
});

test("a node that is down is replaced before a running one", () => {
  const situation = {
    nodes: NODES,
    running: new Set(["n1", "n2", "n4", "n5"]),
    members: ["n1", "n2", "n3"],
    asked: "n1",
  };
  for (let seed = 0; seed < 20; seed++)
    expect(randomMembershipChange("replace", situation, random(seed))).toMatchObject({
      remove: ["n3"],
    });
});

test("every generated change is nonempty and leaves three members with a majority running", () => {
  const someOf = (min: number) => fc.subarray(NODES, { minLength: min });
  fc.assert(
    fc.property(
      ...([fc.constantFrom(...MEMBERSHIP_TARGETS), someOf(3), someOf(1), fc.nat()] as const),
      (target, members, running, seed) => {
        const asked = members[0] ?? "n1";
        const situation = { nodes: NODES, running: new Set(running), members, asked };
        const change = randomMembershipChange(target, situation, random(seed));
        if (typeof change === "string") return;
        const after = changed(members, change);
        expect(change.add.length + change.remove.length).toBeGreaterThan(0);
        expect(after.length).toBeGreaterThanOrEqual(3);
        expect(after.filter((node) => running.includes(node)).length * 2).toBeGreaterThan(
          after.length,
        );
        // With more nodes down or at either limit, an impossible change is replaced by another.
        if (
          (target === "leave" || target === "join") &&
          members.length === 4 &&
          running.length === NODES.length
        )
          expect(Math.abs(after.length - members.length)).toBe(1);
      },
    ),
  );
});

test("a three-node cluster may shrink to two members", () => {
  const nodes = NODES.slice(0, 3);
  const situation = { nodes, running: new Set(nodes), members: nodes, asked: "n2" };
  expect(randomMembershipChange("leader-leaves", situation, random(1))).toEqual({
    ask: "n2",
    add: [],
    remove: ["n2"],
  });
});

test("changes and leadership transfers can be shrunk, and drop unknown nodes", () => {
  const value = {
    changes: [
      { ask: "n1", add: ["n4", "n5"], remove: [] },
      { ask: "n2", add: [], remove: ["n1"] },
    ],
  };
  const { size: effectSize, smaller: smallerEffects } = faultNamed("membership").shrinking;
  expect(effectSize(value)).toBe(3);
  expect(smallerEffects(value)).toContainEqual({ changes: [value.changes[1]] });
  expect(smallerEffects(value)).toContainEqual({
    changes: [{ ask: "n1", add: ["n4"], remove: [] }, value.changes[1]],
  });
  const on = (whole, kept) =>
    faultNamed(whole.handOver ? "hand-over" : "membership").shrinking.on(whole, (node) =>
      kept.includes(node),
    );
  expect(on(value, ["n1", "n2", "n4"])).toEqual({
    changes: [{ ask: "n1", add: ["n4"], remove: [] }, value.changes[1]],
  });
  expect(on(value, ["n2"])).toBeNull();
  const handOver = { handOver: { ask: "n1", to: "n2" } };
  expect(on(handOver, ["n1", "n2"])).toEqual(handOver);
  expect(on(handOver, ["n1"])).toBeNull();
  expect(faultNamed("hand-over").shrinking.smaller(handOver)).toEqual([]);
});

test("removes the named member, even if it is down", () => {
  const nodes = ["n1", "n2", "n3", "n4", "n5"];
  const at = {
    nodes,
    members: nodes,
    running: new Set(nodes.slice(0, 4)),
    asked: "n1",
    leaving: ["n5"],
  };
  for (const seed of [1, 2, 3])
    expect(randomMembershipChange("leave", at, random(seed)).remove).toEqual(["n5"]);
});
