import { canonicalJson } from "../../harness/core/values/json.ts";
import { plural } from "../../harness/core/values/plural.ts";
import type { DraftFinding } from "../../harness/core/verdicts/render.ts";
import { opRef, text } from "../../harness/core/verdicts/text.ts";
import type { Read } from "../final-reads/final-state.ts";
import type { KeyHistory, Update } from "./key-history.ts";

/** Above this number of possible sums, only the lower and upper bounds are checked. */
const MAX_SUMS = 100_000;

/**
 * A read may miss adds, but must not count an add that was invoked after it completed. A final read counts every
 * acknowledged add once, and any subset of the indeterminate adds.
 */
export function checkCrdtCounter({
  key,
  updates,
  reads,
  finals,
}: KeyHistory): readonly DraftFinding[] {
  const applied = updates.filter(({ outcome }) => outcome !== "fail");
  const early = impossibleReads(applied, reads).map(({ read, low, high }) => ({
    anomaly: "impossible-total",
    message: `Process ${read.completion.process} read ${read.completion.value} in key ${canonicalJson(key)},\nbut the adds invoked until then sum to at least ${low} and at most ${high}.`,
    ops: [read.invoke.index, read.completion.index],
    key,
  }));
  return [...early.slice(0, 1), ...wrongTotals(applied, finals, key)];
}

/** Reads below the sum of the decrements, or above the sum of the increments, invoked before they completed. */
function impossibleReads(applied: readonly Update[], reads: readonly Read[]) {
  let [low, high, next] = [0, 0, 0];
  return reads.flatMap((read) => {
    for (
      let update = applied[next];
      update !== undefined && update.invoke.index < read.completion.index;
      update = applied[++next]
    ) {
      low += Math.min(0, deltaOf(update));
      high += Math.max(0, deltaOf(update));
    }
    const value = Number(read.completion.value);
    return value < low || value > high ? [{ read, low, high }] : [];
  });
}

function wrongTotals(
  applied: readonly Update[],
  finals: readonly Read[],
  key: KeyHistory["key"],
): readonly DraftFinding[] {
  const certain = applied.filter(({ outcome }) => outcome === "ok");
  const open = applied.filter(({ outcome }) => outcome !== "ok").map(deltaOf);
  const acknowledged = certain.reduce((sum, update) => sum + deltaOf(update), 0);
  const isPossible = sumsWith(acknowledged, open);
  const wrong = finals.find(({ completion }) => !isPossible(Number(completion.value)));
  if (wrong === undefined) return [];
  const { invoke, completion } = wrong;
  const indeterminate =
    open.length === 0
      ? "and no add is indeterminate"
      : `and the indeterminate adds are ${open.join(", ")}`;
  return [
    {
      anomaly: "wrong-total",
      message: text`The final read of key ${canonicalJson(key)} returned ${canonicalJson(completion.value)}\n(process ${completion.process} at ${completion.node ?? "the cluster"}, ${opRef(completion.index)}),\nbut ${plural(certain.length, "acknowledged add sums", "acknowledged adds sum")} to ${acknowledged}, ${indeterminate}.`,
      ops: [invoke.index, completion.index],
      key,
    },
  ];
}

/** Returns a test for whether a number is `base` plus the sum of a subset of `open`. */
function sumsWith(base: number, open: readonly number[]): (sum: number) => boolean {
  const low = open.reduce((sum, delta) => sum + Math.min(0, delta), base);
  const high = open.reduce((sum, delta) => sum + Math.max(0, delta), base);
  let sums = new Set([base]);
  for (const delta of open) {
    sums = new Set([...sums, ...[...sums].map((sum) => sum + delta)]);
    if (sums.size > MAX_SUMS) return (sum) => sum >= low && sum <= high;
  }
  return (sum) => sums.has(sum);
}

function deltaOf({ invoke }: Update): number {
  return Number(invoke.value);
}
