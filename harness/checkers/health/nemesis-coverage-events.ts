import { type FaultOutcome, faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";

/** The completion of one nemesis operation. */
export interface FaultEvent {
  readonly index: number;
  readonly fault: string;
  readonly phase: "start" | "stop";
  readonly outcome: FaultOutcome;
  readonly description: string;
  /** Whether the record includes evidence that the fault took effect. */
  readonly isEvident: boolean;
}

/**
 * Returns all completed nemesis operations in order. An operation that completed with an error has failed, and its
 * fault is taken from other records with the same `f`. If there are none, it counts as the start of a fault named `f`,
 * because its effects are unknown.
 */
export function faultEvents(history: History): readonly FaultEvent[] {
  return history.view(eventsIn);
}

function eventsIn(history: History): readonly FaultEvent[] {
  const records = faultRecords(history);
  const kinds = new Map(
    records.map(({ op, record: { fault, phase } }) => [op.f, { fault, phase }] as const),
  );
  const recorded = records.map(
    ({ op: { index }, record: { fault, phase, outcome, description, ...rest } }): FaultEvent => ({
      index,
      fault,
      phase,
      outcome,
      description,
      isEvident: !isEmpty(rest.evidence) && !rest.isUnconfirmed,
    }),
  );
  const errors = history.nemesisOps.flatMap(({ index, f, error }): readonly FaultEvent[] => {
    if (error === undefined) return [];
    const kind = kinds.get(f) ?? { fault: f, phase: "start" as const };
    const description = typeof error === "string" ? error : canonicalJson(error);
    return [{ ...kind, index, outcome: "failed", description, isEvident: false }];
  });
  return [...recorded, ...errors].sort((a, b) => a.index - b.index);
}

function isEmpty(evidence: Json | undefined): boolean {
  if (evidence === undefined || evidence === null) return true;
  return typeof evidence === "object" && Object.keys(evidence).length === 0;
}
