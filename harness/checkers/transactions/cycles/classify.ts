import { PROCESS, REALTIME, RW, WR } from "../graph/graph.ts";

const FAMILIES = ["G0", "G1c", "G-single", "G-nonadjacent", "G2-item"] as const;
const SUFFIXES = ["", "-process", "-realtime"] as const;
/** Repeatable read allows a cycle in which a predicate read missed a row, so such cycles have names of their own. */
const THROUGH_PREDICATE = {
  "G-single": "G-single-predicate",
  "G-nonadjacent": "G-nonadjacent-predicate",
  "G2-item": "G2",
} as const;
type Family = (typeof FAMILIES)[number];
type PredicateFamily = (typeof THROUGH_PREDICATE)[keyof typeof THROUGH_PREDICATE];

/** Adya's names, as Elle extends them. */
export type CycleName = `${Family | PredicateFamily}${(typeof SUFFIXES)[number]}`;

export const CYCLE_NAMES: readonly CycleName[] = FAMILIES.flatMap((family) =>
  SUFFIXES.map((suffix) => `${family}${suffix}` as const),
);

export const PREDICATE_CYCLE_NAMES: readonly CycleName[] = Object.values(THROUGH_PREDICATE).flatMap(
  (family) => SUFFIXES.map((suffix) => `${family}${suffix}` as const),
);

/** The anomaly name of a cycle with these edge kinds. */
export function classify(kinds: readonly number[], hasPredicate = false): CycleName {
  const suffix = kinds.includes(REALTIME) ? "-realtime" : kinds.includes(PROCESS) ? "-process" : "";
  const family = familyOf(kinds);
  if (!hasPredicate || family === "G0" || family === "G1c") return `${family}${suffix}`;
  return `${THROUGH_PREDICATE[family]}${suffix}`;
}

/** A canonical string that is the same for all rotations of a cycle. */
export function shapeOf(kinds: readonly number[]): string {
  const text = kinds.join("");
  let least = text;
  for (let at = 1; at < text.length; at++) {
    const rotated = text.slice(at) + text.slice(0, at);
    if (rotated < least) least = rotated;
  }
  return least;
}

function familyOf(kinds: readonly number[]): Family {
  const reads = kinds.filter((kind) => kind === RW).length;
  if (reads === 0) return kinds.includes(WR) ? "G1c" : "G0";
  if (reads === 1) return "G-single";
  const isAdjacent = kinds.some((kind, at) => kind === RW && kinds.at(at - 1) === RW);
  return isAdjacent ? "G2-item" : "G-nonadjacent";
}
