import { type Latency, type LinkConditions, PERFECT_LINKS } from "../../cluster/cluster.ts";
import { assertNever } from "../../core/assert.ts";
import type { Random } from "../../core/random.ts";
import { defineNodeFault } from "../node-faults/define-node-fault.ts";
import { drawPpm, percentText } from "../node-faults/ppm.ts";

export const packet = defineNodeFault({
  name: "packet",
  summary: "Delays, drops, duplicates and reorders packets between nodes.",
  needsLinks: true,
  onlyDegrades: true,
  draw: (isMinority, random) => ({
    kind: "packet",
    conditions: randomConditions(isMinority, random),
  }),
  drawForEpisode: (_isMinority, random) => ({
    kind: "packet",
    conditions: {
      latency: randomDelay(30, 70, random),
      lossPpm: drawPpm(3, 10, random),
      duplicatePpm: drawPpm(30, 60, random),
      reorderPpm: drawPpm(20, 50, random),
    },
  }),
  describe: ({ conditions }) => describeConditions(conditions),
});

const IMPAIRMENTS = ["delay", "loss", "duplicate", "reorder", "mixture"] as const;

function randomConditions(isMinority: boolean, random: Random): LinkConditions {
  const lossPpm = drawPpm(5, isMinority ? 30 : 15, random);
  const duplicatePpm = drawPpm(5, 30, random);
  const reorderPpm = drawPpm(5, 30, random);
  const latency = randomDelay(20, isMinority ? 200 : 60, random);
  const impairment = random.pick(IMPAIRMENTS);
  switch (impairment) {
    case "delay":
      return { ...PERFECT_LINKS, latency };
    case "loss":
      return { ...PERFECT_LINKS, lossPpm };
    case "duplicate":
      return { ...PERFECT_LINKS, duplicatePpm };
    case "reorder":
      // Without a delay, there are hardly any packets in flight to reorder.
      return { ...PERFECT_LINKS, latency: { kind: "constant", meanMs: 20 }, reorderPpm };
    case "mixture":
      return { latency: randomDelay(20, 60, random), lossPpm, duplicatePpm, reorderPpm };
    default:
      return assertNever(impairment);
  }
}

/** Both distributions have jitter. */
function randomDelay(lowMs: number, highMs: number, random: Random): Latency {
  const kind = random.pick(["uniform", "exponential"] as const);
  return { kind, meanMs: random.between(lowMs, highMs) };
}

function describeConditions(conditions: LinkConditions): string {
  const parts = describeLatency(conditions.latency);
  if (conditions.lossPpm > 0) parts.push(`${percentText(conditions.lossPpm)} loss`);
  if (conditions.duplicatePpm > 0) parts.push(`${percentText(conditions.duplicatePpm)} duplicates`);
  if (conditions.reorderPpm > 0) parts.push(`${percentText(conditions.reorderPpm)} reordered`);
  return parts.length > 0 ? parts.join(", ") : "perfect links";
}

function describeLatency(latency: Latency): string[] {
  return latency.kind === "none" ? [] : [`${latency.meanMs} ms delay (${latency.kind})`];
}
