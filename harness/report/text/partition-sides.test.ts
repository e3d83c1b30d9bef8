import { expect, test } from "vitest";
import { type PartitionSides, partitionSidesIn } from "../../core/faults/partition-sides.ts";
import { partitionSidesText, unpartitionedLatencyText } from "./partition-sides.ts";

const SIDES: PartitionSides = {
  underPartition: "consistent",
  minority: { asked: 213, ok: 0 },
  majority: { asked: 1_530, ok: 1_490 },
  withoutCut: { stand: "not measured", medianMs: { read: 4 }, roundTrips: null },
  cuts: [{ fromMs: 0, toMs: 9, description: "{n1} | {n2 n3}", sides: [] }],
};

test("describes each side's availability and the CAP class", () => {
  expect(partitionSidesText(SIDES, null)).toBe(
    "minority 0 of 213 (0%) ok, majority 1,490 of 1,530 (97.4%) ok: not available (CP)",
  );
  const classes = (["available", "partly available", "not measured"] as const).map(
    (underPartition) => partitionSidesText({ ...SIDES, underPartition }, null).split(": ")[1],
  );
  expect(classes).toEqual(["available (AP)", "partly available", "too few operations to classify"]);
});

test("appends the claimed models", () => {
  const rung = { holds: true, reason: "", proof: null, ops: [] } as const;
  const rungs = [
    { ...rung, model: "linearizable", isClaimed: true },
    { ...rung, model: "pram", isClaimed: false },
  ] as const;
  expect(partitionSidesText(SIDES, { rungs, strongest: ["linearizable"] })).toMatch(
    /; claims linearizable$/,
  );
});

test("is null for a run without partitions", () => {
  expect(partitionSidesIn({ ...SIDES, cuts: [] })).toBeNull();
  expect(partitionSidesIn({ partitions: 3 })).toBeNull();
  expect(partitionSidesIn(undefined)).toBeNull();
});

test("describes latency without partitions, and whether operations wait for other nodes", () => {
  expect(unpartitionedLatencyText(SIDES)).toBe(
    "median read 4 ms: rerun with --latency 20 to see whether operations wait for other nodes",
  );
  const medianMs = { read: 1, write: 41 };
  const roundTrips = { read: 0.025, write: 1.025 };
  expect(
    unpartitionedLatencyText({
      ...SIDES,
      withoutCut: { stand: "partly low latency", medianMs, roundTrips },
    }),
  ).toBe(
    "median read 1 ms (0.0 round trips between nodes), write 41 ms (1.0 round trips between nodes): some operations wait for other nodes",
  );
  expect(
    unpartitionedLatencyText({
      ...SIDES,
      withoutCut: { stand: "not measured", medianMs: {}, roundTrips: null },
    }),
  ).toBeNull();
});
