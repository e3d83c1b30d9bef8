import { faultRecords } from "../../core/faults/faults.ts";
import { finalPhaseIndex } from "../../core/history/final-phase.ts";
import { groupBy, type History, type Operation } from "../../core/history/history.ts";
import { errorName } from "../../core/history/op.ts";
import { timedOut } from "../../core/history/served.ts";
import { NS_PER_MS } from "../../core/ids.ts";
import { canonicalJson } from "../../core/values/json.ts";
import { withoutValues } from "../../core/verdicts/failure-groups.ts";
import { type CheckerResult, withDoubts } from "../../core/verdicts/verdict.ts";
import { usualError } from "./usual-error.ts";

const LEAST_READS = 5;

/**
 * A key whose final reads all got one error, as a read had while the system served others. Such damage gives the
 * checkers no wrong value, and leaves each type of operation working. Null if there is no such key.
 */
export function unreadableKey(history: History, leastMs: number): CheckerResult | null {
  const [{ columns }, finalIndex] = [history, finalPhaseIndex(history)];
  const isFinal = (row: number): boolean => history.indexAt(columns.invoke(row)) > finalIndex;
  const isRead = (row: number) => columns.f(row) === "read" && columns.outcome(row) !== "open";
  const keyOf = ({ invoke }: Operation): string => canonicalJson(invoke.key ?? null);
  const hasFailed = (row: number) => isRead(row) && isFinal(row) && columns.outcome(row) !== "ok";
  if (!columns.some(hasFailed)) return null;
  const servedIndex =
    history.operations.findLast((it) => it.completion?.type === "ok")?.invoke.index ?? 0;
  const faultIndex =
    faultRecords(history).findLast((it) => it.record.outcome === "installed")?.op.index ?? 0;
  for (const [key, reads] of groupBy(history.operationsWhere(isRead), keyOf)) {
    const failed = reads.slice(reads.findLastIndex((it) => it.completion?.type === "ok") + 1);
    const final = failed.filter(({ invoke }) => invoke.index > finalIndex);
    const [error, ...others] = new Set(final.map(errorOf));
    const first = failed.find((it) => errorOf(it) === error)?.invoke;
    const forMs = ((final.at(-1)?.invoke.time ?? 0) - (first?.time ?? 0)) / NS_PER_MS;
    if (!error || !first || others.length > 0 || final.length < LEAST_READS) continue;
    if (forMs < leastMs || servedIndex < Math.max(first.index, faultIndex)) continue;
    const reason = `The key ${key} cannot be read, although other requests were served. Its reads failed for the last ${(forMs / 1_000).toFixed(1)} s.${usualError(final)}`;
    const name = `availability/unreadable-key: ${error}`;
    return withDoubts({ valid: "unknown" }, [{ name, reason, ops: [first.index] }]);
  }
  return null;
}

/** Null for a timeout, a refusal or a failed connection, which say nothing about the key. */
function errorOf({ completion }: Operation): string | null {
  if (!completion || errorName(completion) !== "crash" || timedOut(completion)) return null;
  return withoutValues(String([completion.error].flat().at(-1)));
}
