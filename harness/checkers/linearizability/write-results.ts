import type { History, Operation } from "../../core/history/history.ts";
import { wordOf } from "../../core/values/exact.ts";
import { canonicalJson, type Json, jsonEqual } from "../../core/values/json.ts";
import { plainName } from "../../history/reading/records/field-names.ts";
import { flagIn, typeNamed } from "../../history/reading/records/outcomes.ts";
import { tagOf } from "../../history/reading/wrappers.ts";

const WRITES: readonly string[] = ["create", "write", "put", "append"];
const CREATED = /^(?:created|inserted|stored|added|written|applied|set|new|done)$/;
const EXISTED =
  /^(?:err(?:or)?)?(?:(?:key|node|file|e)?(?:already)?exist(?:s|ed)?|duplicate(?:key)?|conflict|notstored|notcreated|notapplied|taken|preconditionfailed)$/;
const LIKE_AN_ERROR =
  /^(?:not|no[_ -])|err|fail|conflict|denied|refus|reject|exist|duplicate|time.?out|unavailable|invalid|abort/i;

/** What a successful write returned. Undefined if the history does not say. */
export function resultOfWrite({ completion, invoke }: Operation): Json | undefined {
  if (completion?.type !== "ok") return undefined;
  if (completion.result !== undefined) return completion.result;
  return jsonEqual(completion.value, invoke.value) ? undefined : completion.value;
}

/** The successful operations of these kinds that have a result or a previous value. It makes no objects of the others. */
export function answeredWrites(history: History, kinds: readonly string[]): readonly Operation[] {
  const { columns, lines } = history;
  const resultAt = (row: number): Json | undefined => {
    if (columns.outcome(row) !== "ok" || !kinds.includes(columns.f(row))) return undefined;
    const { previous, result, value } = history.opAt(columns.completion(row));
    if (previous !== undefined) return [previous];
    if (result !== undefined) return result;
    return jsonEqual(value, lines.value(columns.invoke(row))) ? undefined : value;
  };
  // In EDN, every completion without a value has nil.
  if (!columns.some((row) => (resultAt(row) ?? "") !== "")) return [];
  return history.operationsWhere((row) => resultAt(row) !== undefined);
}

/** Whether the result of a create says that it wrote its key. Undefined if it does not say. */
export function hasCreated(operation: Operation): boolean | undefined {
  const result = resultOfWrite(operation);
  if (result === undefined || jsonEqual(result, operation.invoke.value)) return undefined;
  if (typeof result !== "string") return flagIn(result);
  const word = plainName(result);
  if (CREATED.test(word) || typeNamed(result) === "ok") return true;
  return EXISTED.test(word) ? false : flagIn(wordOf(result));
}

/** The writes and creates that count as successful, although their result may mean that they were refused. */
export function unclearWrites(history: History): readonly Operation[] {
  const { columns, lines } = history;
  const writes = answeredWrites(history, WRITES);
  if (writes.length === 0) return [];
  const textOf = (key: Json | undefined, value: Json) => canonicalJson([key ?? null, value]);
  const unwritten = new Set(writes.map((it) => textOf(it.invoke.key, resultOfWrite(it) ?? null)));
  for (let row = 0; row < columns.count; row++) {
    const at = columns.invoke(row);
    if (WRITES.includes(columns.f(row))) unwritten.delete(textOf(lines.key(at), lines.value(at)));
  }
  // Redis answers OK or nil.
  const hasAnswers = writes.some((it) => it.invoke.f === "create" && hasCreated(it) === true);
  return writes.filter((operation) => {
    const { f, key, value } = operation.invoke;
    const result = resultOfWrite(operation);
    if (result === undefined) return false;
    const isWritten = !unwritten.has(textOf(key, result));
    if (f !== "create")
      return (
        !isWritten &&
        (typeof result === "string" ? LIKE_AN_ERROR.test(result) : tagOf(result) === "error")
      );
    if (hasCreated(operation) !== undefined) return false;
    if (jsonEqual(result, value)) return flagIn(result) === false;
    if (result === null || result === "") return hasAnswers;
    // A revision or a path confirms a create. The existing value, or a status such as 409, does not.
    if (typeof result === "number")
      return isWritten || result < 0 || result === 409 || result === 412;
    return isWritten || typeof result !== "string" || !result.includes(String(key));
  });
}
