import { expect, test } from "vitest";
import { selectEpisode } from "./select-episode.ts";

const NODES = ["one", "minority", "majority", "all"];
const EQUALS = [
  { name: "partition", targets: ["halves", "majority"] },
  { name: "pause", targets: NODES },
  { name: "kill", targets: NODES },
];
const POWER_LOSS = { name: "power-loss", targets: NODES };

function firstEpisode(faults, more = {}) {
  const selection = {
    seed: 1,
    intervalMs: 5_000,
    faults,
    seen: new Map(),
    leftMs: 20_000,
    longestMs: 0,
    membersChange: false,
    isSharded: false,
  };
  return selectEpisode({ ...selection, ...more }, 0).steps.map(
    ({ fault, target }) => `${fault} ${target}`,
  );
}

test("tutorial: in a system with leaders, the leader is paused first, and resumes partitioned", () => {
  const led = [
    { name: "partition", targets: ["followers", "halves"] },
    { name: "pause", targets: ["leader", ...NODES] },
  ];
  expect(firstEpisode(led)).toEqual(["pause leader", "partition followers"]);
});

test("replicas lose power while one of them is paused", () => {
  expect(firstEpisode([...EQUALS, POWER_LOSS])).toEqual(["power-loss minority", "pause one"]);
});

test("shards lose power repeatedly", () => {
  expect(firstEpisode([...EQUALS, POWER_LOSS], { isSharded: true })).toEqual([
    "power-loss minority",
    "power-loss minority",
  ]);
});

test("kills replace power loss if it is not enabled", () => {
  const faults = firstEpisode(EQUALS).map((step) => step.split(" ")[0]);
  expect(faults).toEqual(["kill", "kill", "kill", "kill"]);
});
