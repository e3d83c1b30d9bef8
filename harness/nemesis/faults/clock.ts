import type { Random } from "../../core/random.ts";
import type { Fault } from "../fault.ts";
import { defineNodeFault, type NodeFaultType } from "../node-faults/define-node-fault.ts";
import { drawPpm, percentText } from "../node-faults/ppm.ts";

const anySkew = defineNodeFault({
  name: "clock",
  summary: "Shifts the wall clocks of nodes by up to an hour and makes them run fast or slow.",
  onlyDegrades: true,
  variesByNode: true,
  draw: (_, random) => ({ kind: "clock", ...randomSkew(random) }),
  describe: ({ driftPpm, offsetMs }) => describeSkew(offsetMs, driftPpm),
});

/** If the system's guarantee assumes a bound on clock error, the fault stays within that bound. */
export const clock: NodeFaultType<"clock"> & Fault = {
  ...anySkew,
  create(context) {
    const { maxClockErrorMs } = context;
    if (maxClockErrorMs === undefined) return anySkew.create(context);
    return defineNodeFault({
      ...anySkew,
      draw: (_, random) => ({ kind: "clock", ...boundedSkew(maxClockErrorMs, random) }),
    }).create(context);
  },
};

const SHORTEST_JUMP_MS = 100;
const LONGEST_JUMP_MS = 60 * 60 * 1_000;
/** Doubling 100 ms this many times gives nearly an hour. */
const DOUBLINGS = 15;

/** Jumps are log-uniform, so they exercise timeouts of every length. Half of the clocks also drift. */
function randomSkew(random: Random): { offsetMs: number; driftPpm: number } {
  const leastMs = SHORTEST_JUMP_MS * 2 ** random.between(0, DOUBLINGS);
  const jumpMs = Math.min(LONGEST_JUMP_MS, random.between(leastMs, 2 * leastMs));
  const offsetMs = random.chance(1, 2) ? jumpMs : -jumpMs;
  if (random.chance(1, 2)) return { offsetMs, driftPpm: 0 };
  const driftPpm = drawPpm(1, 20, random);
  return { offsetMs, driftPpm: random.chance(1, 2) ? driftPpm : -driftPpm };
}

/** Half of the jumps are exactly at the bound. No clock drifts, because drift would exceed any bound in time. */
function boundedSkew(boundMs: number, random: Random): { offsetMs: number; driftPpm: number } {
  const jumpMs = random.chance(1, 2) ? boundMs : random.between(Math.ceil(boundMs / 2), boundMs);
  return { offsetMs: random.chance(1, 2) ? jumpMs : -jumpMs, driftPpm: 0 };
}

function describeSkew(offsetMs: number, driftPpm: number): string {
  const jump = `clock ${offsetMs < 0 ? "back" : "ahead"} ${Math.abs(offsetMs) / 1_000} s`;
  if (driftPpm === 0) return jump;
  return `${jump}, ${percentText(Math.abs(driftPpm))} too ${driftPpm < 0 ? "slow" : "fast"}`;
}
