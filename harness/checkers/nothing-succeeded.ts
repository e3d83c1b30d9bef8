import type { History, Operation } from "../core/history.ts";
import { usualError } from "./health/usual-error.ts";

/** Why a history can break no promise, and so proves none; null: something in it succeeded. */
export function whyNothingIsProven({ operations }: History): string | null {
  if (operations.some(tellsSomething)) return null;
  return operations.length === 0
    ? "There is no operation in it: that proves nothing."
    : `None of ${operations.length} operations is known to have succeeded: that proves nothing.${usualError(operations)}`;
}

/** A compare-and-set that failed, and says what it found, was a read. */
function tellsSomething({ completion }: Operation): boolean {
  return completion?.type === "ok" || completion?.observed !== undefined;
}
