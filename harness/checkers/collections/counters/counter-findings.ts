import { noneOf } from "../../../core/values/plural.ts";
import type { DraftFinding } from "../../../core/verdicts/render.ts";
import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import { clientText, finding } from "../finding.ts";
import { type Bounds, finalBounds, isWithin, openBounds, reachableTotals } from "./bounds.ts";
import type { CounterHistory, CounterRead } from "./counter-history.ts";

export type CounterAnomaly =
  | "impossible-value"
  | "stale-read"
  | "lost-write"
  | "repeated-write"
  | "wrong-total"
  | "divergence";

/** A value outside the range that the adds invoked before the read completed can produce. */
export function impossibleValue(
  counter: CounterHistory,
  read: CounterRead,
  possible: Bounds,
): DraftFinding | null {
  if (isWithin(read, possible)) return null;
  return finding(counter, "impossible-value", linesOf([read]), [
    text`${named(read)} returned ${read.value}`,
    `the adds invoked before it completed allow only ${span(possible)}`,
  ]);
}

/** A value that omits or repeats adds that were acknowledged before the read started. */
export function staleValue(
  counter: CounterHistory,
  read: CounterRead,
  recent: Bounds,
): DraftFinding | null {
  if (isWithin(read, recent)) return null;
  return finding(counter, "stale-read", linesOf([read]), [
    text`${named(read)} returned ${read.value}`,
    `the adds acknowledged before it, and any concurrent adds, require ${span(recent)}`,
  ]);
}

/** Checks the reads after the settling period. */
export function settledFindings(
  counter: CounterHistory,
  settled: readonly CounterRead[],
): readonly DraftFinding[] {
  const total = finalBounds(counter.adds);
  const wrong = settled.filter((read) => !isWithin(read, total));
  const [first] = wrong;
  if (first === undefined)
    return [...unreachableTotals(counter, settled), ...disagreement(counter, settled)];
  const right = settled.find((read) => isWithin(read, total));
  const steps = [
    text`after the settling period, ${named(first)} returned ${first.value}`,
    `the acknowledged adds, and any indeterminate adds, require ${span(total)}`,
  ];
  if (right !== undefined)
    return [
      finding(counter, "divergence", linesOf([first, right]), [
        ...steps,
        text`${named(right)} returned ${right.value}`,
      ]),
    ];
  steps.push(`${noneOf(settled.length, "read")} after the settling period is within these bounds`);
  return [finding(counter, nameOfWrongTotal(counter, first, total), linesOf(wrong), steps)];
}

/** A final read that overlaps or precedes an add must still count the adds that were acknowledged before it. */
export function wrongFinalValue(
  counter: CounterHistory,
  read: CounterRead,
  recent: Bounds,
): DraftFinding | null {
  if (isWithin(read, recent)) return null;
  return finding(counter, nameOfWrongTotal(counter, read, recent), linesOf([read]), [
    text`${named(read)} is final and returned ${read.value}`,
    `the adds acknowledged before it, and any concurrent adds, require ${span(recent)}`,
  ]);
}

/** Maelstrom's rule for reads that are marked as final: an indeterminate add counts in full or not at all. */
function unreachableTotals(
  counter: CounterHistory,
  settled: readonly CounterRead[],
): readonly DraftFinding[] {
  const finals = settled.filter(({ isFinal }) => isFinal);
  if (finals.length === 0) return [];
  const isReachable = reachableTotals(counter.adds);
  return finals
    .filter(({ value }) => !isReachable(value))
    .map((read) =>
      finding(counter, "impossible-value", linesOf([read]), [
        text`${named(read)} is final and returned ${read.value}`,
        "no subset of the indeterminate adds, together with the acknowledged adds, has this sum",
      ]),
    );
}

function disagreement(
  counter: CounterHistory,
  settled: readonly CounterRead[],
): readonly DraftFinding[] {
  const [first] = settled;
  if (first === undefined) return [];
  const least = settled.reduce((low, read) => (read.value < low.value ? read : low), first);
  const most = settled.reduce((high, read) => (read.value > high.value ? read : high), first);
  const open = openBounds(counter.adds);
  const allowed = open.high > -open.low ? open.high : -open.low;
  if (most.value - least.value <= allowed) return [];
  return [
    finding(counter, "divergence", linesOf([least, most]), [
      text`after the settling period, ${named(least)} returned ${least.value}`,
      text`and ${named(most)} returned ${most.value}`,
      `indeterminate adds explain a difference of at most ${allowed}`,
    ]),
  ];
}

/** With decrements, a total that is too low may mean a lost increment or a repeated decrement. */
function nameOfWrongTotal(
  { adds }: CounterHistory,
  { value }: CounterRead,
  { low }: Bounds,
): CounterAnomaly {
  if (adds.some(({ delta }) => delta < 0n)) return "wrong-total";
  return value < low ? "lost-write" : "repeated-write";
}

function named({ callLine, process, node }: CounterRead): Text {
  return text`the read at ${opRef(callLine)} (${clientText(process, node)})`;
}

function linesOf(reads: readonly CounterRead[]): readonly number[] {
  return reads.flatMap(({ callLine, endLine }) => [callLine, endLine]);
}

function span({ low, high }: Bounds): string {
  return low === high ? `${low}` : `a value between ${low} and ${high}`;
}
