import { type Json, membersOf } from "../values/json.ts";
import { isFaultRecord } from "./faults.ts";

/** The least time between two maintenance operations. Clients can then see the damage of one before the next repairs it. */
export const MAINTENANCE_GAP_MS = 500;

interface MaintenanceEvent {
  readonly phase: "started" | "completed";
  readonly operation: string;
  /** An operation that did not succeed may still have had an effect. */
  readonly succeeded: boolean;
}

/** Null unless this generator event or history line starts or completes an operation of the `maintenance` fault. */
export function maintenanceEvent(event: {
  readonly f?: string;
  readonly value?: Json;
}): MaintenanceEvent | null {
  if (event.f !== "maintenance") return null;
  const { value } = event;
  const isRecord = isFaultRecord(value);
  const { operation } = membersOf(isRecord ? value : membersOf(value).options);
  if (typeof operation !== "string") return null;
  const succeeded = isRecord && value.outcome === "installed";
  return { phase: isRecord ? "completed" : "started", operation, succeeded };
}
