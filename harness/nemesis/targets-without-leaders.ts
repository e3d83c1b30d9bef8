import type { FaultName } from "../core/faults.ts";
import { FAULTS } from "./faults/registry.ts";

const LEADERS: readonly string[] = [
  "leader",
  "leader-minority",
  "leader-deaf",
  "leaders",
  "leader-leaves",
  "rivals",
];

/** The targets of each fault that remain usable in a system that does not report leaders. */
export function targetsWithoutLeaders(
  faults: readonly FaultName[],
): Readonly<Partial<Record<FaultName, readonly string[]>>> {
  const kinds = FAULTS.filter(({ name }) => faults.includes(name));
  return Object.fromEntries(
    kinds.map(({ name, targets }) => [name, targets.filter((target) => !LEADERS.includes(target))]),
  );
}
