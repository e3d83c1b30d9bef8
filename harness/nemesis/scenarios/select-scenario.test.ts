import { expect, test } from "vitest";
import { selectScenario } from "./select-scenario.ts";

const NODES = ["one", "minority", "majority", "all"];
const EQUALS = [
  { name: "partition", targets: ["halves", "majority"] },
  { name: "pause", targets: NODES },
  { name: "kill", targets: NODES },
];
const POWER_LOSS = { name: "power-loss", targets: NODES };

function firstScenario(faults, more = {}) {
  const selection = {
    seed: 1,
    intervalMs: 5_000,
    faults,
    seen: new Map(),
    unserved: new Set(),
    leftMs: 20_000,
    scenarioMs: 0,
    membersChange: false,
    isSlow: false,
    isSharded: false,
  };
  return selectScenario({ ...selection, ...more }, 0).map(
    ({ fault, target }) => `${fault} ${target}`,
  );
}

test("tutorial: in a system with leaders, the leader is paused first, and resumes partitioned", () => {
  const led = [
    { name: "partition", targets: ["followers", "halves"] },
    { name: "pause", targets: ["leaders", ...NODES] },
  ];
  expect(firstScenario(led)).toEqual(["pause leaders", "partition followers"]);
});

test("replicas lose power while one of them is paused", () => {
  expect(firstScenario([...EQUALS, POWER_LOSS])).toEqual(["power-loss minority", "pause one"]);
});

test("shards lose power repeatedly", () => {
  expect(firstScenario([...EQUALS, POWER_LOSS], { isSharded: true })).toEqual([
    "power-loss minority",
    "power-loss minority",
  ]);
});

test("kills replace power loss if it is not enabled", () => {
  const faults = firstScenario(EQUALS).map((step) => step.split(" ")[0]);
  expect(faults).toEqual(["kill", "kill", "kill", "kill"]);
});
