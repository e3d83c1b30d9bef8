import type { History } from "../../../core/history.ts";
import type { Json } from "../../../core/json.ts";
import { collectOperations } from "./collect.ts";
import { type Ambiguous, isAmbiguous, type RegisterHistory } from "./register-history.ts";
import { resolveReads } from "./resolve.ts";

/**
 * Converts reads, writes, deletes and compare-and-sets to the form that the consistency checkers use.
 * @param initial the initial value of every key.
 * @returns {@link Ambiguous} if a value that was read has two possible writers.
 * @throws UsageError for an operation that registers do not support.
 */
export function registerHistoryOf(
  history: History,
  initial: Json = null,
): RegisterHistory | Ambiguous {
  const collection = collectOperations(history, initial);
  const whole = resolveReads(collection, initial);
  if (!isAmbiguous(whole)) return whole;
  const deleted = new Set(
    collection.operations.flatMap(({ f, writtenText }) => (f === "delete" ? [writtenText] : [])),
  );
  if (deleted.size === 0) return whole;
  // All deletes of a key write the same value, so a read of a missing key does not identify one of them.
  const operations = collection.operations.filter(
    ({ f, readText }) => f !== "read" || !deleted.has(readText),
  );
  const rest = resolveReads({ ...collection, operations }, initial);
  return isAmbiguous(rest) ? whole : { ...whole, withoutDeletedReads: rest };
}
