import type { Plan } from "../../core/plan.ts";
import { targetsWithoutLeaders } from "../../nemesis/packages.ts";
import type { System } from "../../system/system.ts";
import type { RunFlags } from "./run-request.ts";

/** Duration of the fault-free period at the end of a run. */
const RECOVERY_MS = 3_000;

/** The partitions that Jepsen uses when it knows no leader. With two nodes, only the first is possible. */
const JEPSEN_PARTITIONS = ["one", "minority-third", "halves", "majorities-ring"] as const;

/**
 * Chooses the timing and targets of faults: scenarios designed to expose bugs, or, with `--flip-flop`, random times as
 * in Maelstrom, where a fault can stay active until the run ends.
 */
export function faultTimingOf(
  { flipFlop, timeLimit }: RunFlags,
  { hasLeaders }: System,
  { faults, nodes }: Pick<Plan, "faults" | "nodes">,
): Pick<Plan, "faultTargets" | "flipFlops" | "recoveryMs" | "scenes"> {
  const targets = targetsWithoutLeaders(faults);
  if (flipFlop) {
    const partition = nodes.length > 2 ? JEPSEN_PARTITIONS : JEPSEN_PARTITIONS.slice(0, 1);
    const faultTargets = targets.partition ? { ...targets, partition } : targets;
    return { flipFlops: true, recoveryMs: 0, faultTargets };
  }
  return {
    scenes: true,
    recoveryMs: Math.min(RECOVERY_MS, Math.round(250 * timeLimit)),
    ...(hasLeaders === false ? { faultTargets: targets } : {}),
  };
}
