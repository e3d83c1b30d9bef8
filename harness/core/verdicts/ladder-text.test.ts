import { expect, test } from "vitest";
import { type Ladder, ladderDetails, ladderIn } from "./ladder.ts";
import { ladderText, modelsThat } from "./ladder-text.ts";

const proof = "session 1 wrote 1\nsession 1 read nothing";
const LADDER: Ladder = {
  strongest: ["safe"],
  rungs: [
    {
      model: "pram",
      holds: false,
      isClaimed: true,
      reason: "it would imply read-your-writes: stale-read: x",
      proof,
      ops: [1, 2],
    },
    {
      model: "read-your-writes",
      holds: false,
      isClaimed: false,
      reason: "stale-read: x",
      proof,
      ops: [1, 2],
    },
    {
      model: "safe",
      holds: true,
      isClaimed: false,
      reason: "No violation was found.",
      proof: null,
      ops: [],
    },
    {
      model: "convergence",
      holds: "unknown",
      isClaimed: false,
      reason: "Not checked.",
      proof: null,
      ops: [],
    },
  ],
};

test("tutorial: prints one line per model, and each counterexample once", () => {
  expect(ladderText(LADDER)).toEqual([
    "  pram *               violated  it would imply read-your-writes:",
    "      session 1 wrote 1",
    "      session 1 read nothing",
    "  read-your-writes     violated  stale-read, see the counterexample above",
    "  safe                 holds     No violation was found.",
    "  convergence          unknown   Not checked.",
    "strongest satisfied: safe",
  ]);
  expect(ladderText(null)).toEqual([]);
  expect(modelsThat(LADDER, "unknown")).toEqual(["convergence"]);
});

test("a ladder round-trips through checker details, and other details give null", () => {
  expect(ladderIn(ladderDetails(LADDER))).toEqual(LADDER);
  expect(ladderIn({ partitions: 3 })).toBeNull();
  expect(ladderIn(undefined)).toBeNull();
});
