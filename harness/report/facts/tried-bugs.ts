import type { PlantedBug, RunData } from "../run-data.ts";

/** The planted bugs that were measured in similar runs, highest detection rate first. */
export function triedBugs({ plantedBugs = [] }: RunData): readonly PlantedBug[] {
  const tried = plantedBugs.filter(({ runs }) => runs > 0);
  return tried.toSorted((left, right) => right.caught / right.runs - left.caught / left.runs);
}
