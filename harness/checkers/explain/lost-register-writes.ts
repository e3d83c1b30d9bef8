import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import { type History, type Operation, outcomeOf } from "../../core/history/history.ts";
import { canonicalJson } from "../../core/values/json.ts";
import type { LostWrites } from "../../core/verdicts/verdict.ts";

const REGISTER_OPERATIONS: readonly string[] = ["read", "write", "cas"];

/**
 * Counts the acknowledged writes that started after every value of the final reads had been written for the last time.
 * This is a lower bound, because a later write hides the loss of an earlier one.
 */
export function lostRegisterWrites(history: History): LostWrites {
  const finalIndex = finalPhaseIndex(history);
  let lost = 0;
  for (const own of history.byKey().values())
    if (own.every(({ invoke }) => REGISTER_OPERATIONS.includes(invoke.f)))
      lost += lostIn(own, finalIndex);
  const acknowledged = history.operations.filter((it) => isWrite(it) && outcomeOf(it) === "ok");
  return { lost, acknowledged: acknowledged.length, isLowerBound: true };
}

function lostIn(operations: readonly Operation[], finalIndex: number): number {
  const writes = operations.filter((it) => isWrite(it) && outcomeOf(it) !== "fail");
  /** When each value was written for the last time. */
  const writtenBy = new Map([["null", -1]]);
  for (const write of writes) {
    const { f, value } = write.invoke;
    const name = canonicalJson(f === "cas" && Array.isArray(value) ? (value[1] ?? null) : value);
    writtenBy.set(name, Math.max(writtenBy.get(name) ?? -1, endOf(write)));
  }
  const survivors = operations.flatMap(({ completion, invoke }) =>
    invoke.f === "read" && invoke.index > finalIndex && completion?.type === "ok"
      ? [writtenBy.get(canonicalJson(completion.value)) ?? Number.POSITIVE_INFINITY]
      : [],
  );
  if (survivors.length === 0) return 0;
  const newest = Math.max(...survivors);
  return writes.filter((it) => it.invoke.index > newest && endOf(it) < finalIndex).length;
}

function isWrite({ invoke }: Operation): boolean {
  return invoke.f === "write" || invoke.f === "cas";
}

/** An indeterminate write can take effect at any later time. */
function endOf({ completion }: Operation): number {
  return completion?.type === "ok" ? completion.index : Number.POSITIVE_INFINITY;
}
