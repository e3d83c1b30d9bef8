import type { History, Operation } from "../core/history/history.ts";
import { usualError } from "./health/usual-error.ts";

/** Explains why a history without successful operations is inconclusive. Returns null if any succeeded. */
export function whyNothingIsProven(history: History): string | null {
  if (history.columns.some((row) => isInformative(history.operationAt(row)))) return null;
  const { operations } = history;
  return operations.length === 0
    ? "The history has no operations, so nothing was tested."
    : `${operations.length === 1 ? "No operation" : `None of ${operations.length} operations`} is known to have succeeded, so nothing was tested.${usualError(operations)}`;
}

/** A failed compare-and-set that reports the value it found counts as a read. */
function isInformative({ completion }: Operation): boolean {
  return completion?.type === "ok" || completion?.observed !== undefined;
}
