import fc from "fast-check";
import { expect, test } from "vitest";
import { PERFECT_LINKS } from "../../cluster/cluster.ts";
import { NODE_FAULTS, type NodeFault } from "../../core/faults/fault-types.ts";
import { random } from "../../core/random.ts";
import { FAULTS } from "../faults/registry.ts";

const KINDS = NODE_FAULTS;
const faultNamed = (name) => FAULTS.find((fault) => fault.name === name);
const describeNodeFault = (nodeFault) => faultNamed(nodeFault.kind).describe(nodeFault);
const drawNodeFault = (kind, isMinority, stream) => faultNamed(kind).draw(isMinority, stream);
const drawMany = (kind, isMinority: boolean): readonly NodeFault[] =>
  Array.from({ length: 300 }, (_, n) => drawNodeFault(kind, isMinority, random(1, kind, n)));

test("each node fault has a short description", () => {
  const packet = (conditions: Partial<typeof PERFECT_LINKS>) =>
    describeNodeFault({ kind: "packet", conditions: { ...PERFECT_LINKS, ...conditions } });
  expect(packet({ lossPpm: 300_000 })).toBe("30 % loss");
  expect(packet({ latency: { kind: "uniform", meanMs: 80 }, reorderPpm: 125_000 })).toBe(
    "80 ms delay (uniform), 12.5 % reordered",
  );
  expect(packet({})).toBe("perfect links");
  const rest = [
    { kind: "bandwidth", kbitPerSecond: 300 },
    { kind: "reset" },
    { kind: "cpu", percent: 10 },
    { kind: "memory", megabytes: 40 },
    { kind: "clock", offsetMs: -1_500, driftPpm: 50_000 },
    { kind: "clock", offsetMs: 200, driftPpm: 0 },
    { kind: "disk-full" },
    { kind: "byzantine" },
  ] as const;
  expect(rest.map(describeNodeFault)).toEqual([
    "300 kbit/s",
    "connections reset",
    "at most 10 % of a core",
    "40 MB of memory",
    "clock back 1.5 s, 5 % too fast",
    "clock ahead 0.2 s",
    "disk full",
    "Byzantine",
  ]);
});

const inRange = (value: number, low: number, high: number): boolean =>
  low <= value && value <= high;

/** Whether the node fault has an effect and stays within its bounds. */
function isFitting(nodeFault: NodeFault, isMinority: boolean): boolean {
  switch (nodeFault.kind) {
    case "packet": {
      const { latency, lossPpm, duplicatePpm, reorderPpm } = nodeFault.conditions;
      const meanMs = latency.kind === "none" ? 0 : latency.meanMs;
      return (
        meanMs + lossPpm + duplicatePpm + reorderPpm > 0 &&
        inRange(meanMs, 0, isMinority ? 200 : 60) &&
        inRange(lossPpm, 0, isMinority ? 300_000 : 150_000) &&
        Math.max(duplicatePpm, reorderPpm) <= 300_000
      );
    }
    case "bandwidth":
      return inRange(nodeFault.kbitPerSecond, isMinority ? 50 : 300, 1_000);
    case "cpu":
      return inRange(nodeFault.percent, isMinority ? 5 : 15, 30);
    case "memory":
      return inRange(nodeFault.megabytes, 16, 40);
    case "clock":
      return (
        inRange(Math.abs(nodeFault.offsetMs), 100, 3_600_000) &&
        Math.abs(nodeFault.driftPpm) <= 200_000
      );
    case "disk-slow":
      return inRange(nodeFault.delayMs, 50, isMinority ? 1_000 : 200);
    case "lost-response":
    case "late-request":
      return inRange(nodeFault.percent, 5, 25);
    case "disk-error":
      return ["fsync", "write"].includes(nodeFault.call);
    case "reset":
    case "disk-full":
    case "byzantine":
      return true;
  }
}

test("every generated node fault has an effect, is within bounds, and depends only on the seed", () => {
  fc.assert(
    fc.property(fc.constantFrom(...KINDS), fc.boolean(), fc.nat(), (kind, isMinority, seed) => {
      const drawn = drawNodeFault(kind, isMinority, random(seed, kind));
      expect(drawn.kind).toBe(kind);
      expect(isFitting(drawn, isMinority)).toBe(true);
      expect(drawNodeFault(kind, isMinority, random(seed, kind))).toEqual(drawn);
    }),
  );
});

test("packet faults cover every impairment, alone and combined", () => {
  const problems = drawMany("packet", true).map((drawn) => {
    if (drawn.kind !== "packet") throw new Error("not a packet disturbance");
    const { latency, lossPpm, duplicatePpm, reorderPpm } = drawn.conditions;
    const flags = { lossPpm, duplicatePpm, reorderPpm };
    const named = Object.entries(flags).flatMap(([name, ppm]) => (ppm > 0 ? [name] : []));
    return [latency.kind, ...named].join(" ");
  });
  expect([...new Set(problems)].sort()).toEqual([
    "constant reorderPpm",
    "exponential",
    "exponential lossPpm duplicatePpm reorderPpm",
    "none duplicatePpm",
    "none lossPpm",
    "uniform",
    "uniform lossPpm duplicatePpm reorderPpm",
  ]);
});

test("clocks jump backward and forward by small and large amounts, and drift either way or not at all", () => {
  const skews = drawMany("clock", true).flatMap((drawn) => (drawn.kind === "clock" ? [drawn] : []));
  const offsets = skews.map(({ offsetMs }) => offsetMs);
  for (const has of [
    offsets.some((offsetMs) => inRange(offsetMs, 100, 1_000)),
    offsets.some((offsetMs) => inRange(-offsetMs, 100, 1_000)),
    offsets.some((offsetMs) => offsetMs > 1_000_000),
    offsets.some((offsetMs) => offsetMs < -1_000_000),
    ...[-1, 0, 1].map((sign) => skews.some(({ driftPpm }) => Math.sign(driftPpm) === sign)),
  ])
    expect(has).toBe(true);
});
