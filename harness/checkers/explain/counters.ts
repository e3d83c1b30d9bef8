import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import type { History, Operation } from "../../core/history/history.ts";
import { countBelow } from "../../core/values/binary-search.ts";
import { jsonEqual } from "../../core/values/json.ts";
import type { LostWrites } from "../../core/verdicts/verdict.ts";
import { isRead } from "../final-reads.ts";
import type { Observer } from "./observations.ts";

/**
 * Tells whether a read of the witness's counter is too low for the adds that were acknowledged before it (false), or
 * high enough even for those that overlap it (true). Null unless the witness reads a counter that only grows.
 */
export function counterObserver(
  witness: Operation,
  all: readonly Operation[],
): { readonly firstAdd: Operation; readonly sees: Observer } | null {
  if (countIn(witness) === null) return null;
  const own = all.filter(({ invoke }) => jsonEqual(invoke.key ?? null, witness.invoke.key ?? null));
  const adds = acknowledgedAdds(own);
  const [firstAdd] = adds;
  if (firstAdd === undefined || !onlyGrows(own)) return null;
  const called = sumsBefore(adds, ({ invoke }) => invoke.index);
  const ended = sumsBefore(adds, ({ completion }) => completion?.index ?? 0);
  const reads = new Set(own);
  const sees: Observer = (read) => {
    const count = reads.has(read) ? countIn(read) : null;
    if (count === null) return null;
    if (count < ended(read.invoke.index)) return false;
    return count >= called(read.completion?.index ?? 0) ? true : null;
  };
  return { firstAdd, sees };
}

/** The fewest acknowledged adds whose loss explains the highest final read of each counter that only grows. */
export function lostAdds(history: History): LostWrites {
  const finalIndex = finalPhaseIndex(history);
  let lost = 0;
  for (const own of history.byKey().values()) {
    const counts = own.flatMap((it) => (it.invoke.index > finalIndex ? (countIn(it) ?? []) : []));
    if (counts.length === 0 || !onlyGrows(own)) continue;
    const deltas = acknowledgedAdds(own)
      .filter(({ completion }) => (completion?.index ?? 0) < finalIndex)
      .map(({ invoke }) => Number(invoke.value));
    let missing = deltas.reduce((sum, delta) => sum + delta, 0) - Math.max(...counts);
    for (const delta of deltas.sort((a, b) => b - a)) {
      if (missing <= 0) break;
      missing -= delta;
      lost++;
    }
  }
  return { lost, acknowledged: acknowledgedAdds(history.operations).length, isLowerBound: true };
}

/** With decrements, a low count may also mean that a decrement was repeated. */
function onlyGrows(operations: readonly Operation[]): boolean {
  return operations.every(
    ({ invoke: { f, value } }) =>
      isRead(f) || (f === "add" && typeof value === "number" && value >= 0),
  );
}

function acknowledgedAdds(operations: readonly Operation[]): readonly Operation[] {
  return operations.filter(({ completion }) => completion?.type === "ok" && completion.f === "add");
}

function countIn({ completion }: Operation): number | null {
  if (completion?.type !== "ok" || !isRead(completion.f)) return null;
  return typeof completion.value === "number" ? completion.value : null;
}

/** For any history index, the sum of the adds that are placed before it. */
function sumsBefore(
  adds: readonly Operation[],
  indexOf: (add: Operation) => number,
): (index: number) => number {
  const sorted = adds.toSorted((a, b) => indexOf(a) - indexOf(b));
  const indexes = sorted.map(indexOf);
  const sums = [0];
  for (const { invoke } of sorted) sums.push((sums.at(-1) ?? 0) + Number(invoke.value));
  return (index) => sums[countBelow(indexes, index)] ?? 0;
}
