import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";

export interface ExpectedOperations {
  /** The maintenance operations that the run should have tried. */
  readonly planned: readonly string[];
  /** Those that the user asked for by name. Each must succeed. */
  readonly named: readonly string[];
}

/** Counts each maintenance operation separately, because one that works would hide one that always fails. */
export function maintenanceCoverage(
  history: History,
  { named, planned }: ExpectedOperations = { named: [], planned: [] },
) {
  const records = faultRecords(history).map(({ record }) => record);
  const all = new Set([...planned, ...records.flatMap((it) => it.operation ?? [])]);
  const hasSucceeded = (name: string): boolean =>
    records.some((it) => it.operation === name && it.outcome === "installed");
  const subjectOf = (name: string) => `maintenance operation ${name}`;
  const reasonOf = (name: string): string => {
    const last = records.findLast((it) => it.operation === name);
    return `The maintenance operation '${name}' never ${last ? `succeeded (${last.description})` : "ran"}.`;
  };
  const missing = [...all].filter((it) => !hasSucceeded(it));
  const entry = { kind: "fault-incomplete", fault: "maintenance" } as const;
  return {
    covered: [...all].filter(hasSucceeded).map(subjectOf),
    notTested: missing.map((it) => ({ ...entry, subject: subjectOf(it), message: reasonOf(it) })),
    gaps: missing
      .filter((it) => named.includes(it))
      .map((it) => ({ subject: subjectOf(it), reason: reasonOf(it) })),
  };
}
