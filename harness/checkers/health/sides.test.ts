import { expect, test } from "vitest";
import { sidesOf } from "./sides.ts";

const NODES = ["n1", "n2", "n3", "n4", "n5"];

test("two disconnected groups are two sides", () => {
  const cut = {
    n1: ["n3", "n4", "n5"],
    n2: ["n3", "n4", "n5"],
    n3: ["n1", "n2"],
    n4: ["n1", "n2"],
    n5: ["n1", "n2"],
  };
  expect(sidesOf(NODES, cut)).toEqual([
    ["n1", "n2"],
    ["n3", "n4", "n5"],
  ]);
});

test("a one-way link does not connect nodes", () => {
  const deaf = { n1: ["n2", "n3", "n4", "n5"] };
  expect(sidesOf(NODES, deaf)).toEqual([["n1"], ["n2", "n3", "n4", "n5"]]);
  const mute = { n2: ["n1"], n3: ["n1"], n4: ["n1"], n5: ["n1"] };
  expect(sidesOf(NODES, mute)).toEqual([["n1"], ["n2", "n3", "n4", "n5"]]);
});

test("a bridge, or no partition, gives one side", () => {
  const bridge = { n1: ["n4", "n5"], n2: ["n4", "n5"], n4: ["n1", "n2"], n5: ["n1", "n2"] };
  expect(sidesOf(NODES, bridge)).toEqual([NODES]);
  expect(sidesOf(NODES, {})).toEqual([NODES]);
});
