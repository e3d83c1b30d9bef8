import { faultRecords } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { oneLine } from "../../core/text/visible.ts";
import { type Json, membersOf } from "../../core/values/json.ts";
import { microseconds } from "./encode-table.ts";
import type { ClockReading } from "./page-facts.ts";

/** The clock offsets measured after each clock fault was injected or healed. */
export function clockReadings(history: History): readonly ClockReading[] {
  return faultRecords(history).flatMap(({ op, record }) =>
    record.fault === "clock"
      ? readingsIn(record.evidence).map(([node, offsetMs]) => ({
          atUs: microseconds(op.time),
          node: oneLine(node, 40),
          offsetMs,
        }))
      : [],
  );
}

/** Evidence is keyed by node. `after.errorMs` is the node's clock offset after the action. */
function readingsIn(evidence: Json): readonly (readonly [string, number])[] {
  return Object.entries(membersOf(evidence)).flatMap(([node, seen]) => {
    const errorMs = membersOf(membersOf(seen).after).errorMs;
    return typeof errorMs === "number" ? [[node, errorMs] as const] : [];
  });
}
