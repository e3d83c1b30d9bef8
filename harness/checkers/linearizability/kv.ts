import { type Operation, type StringKvInput, type StringKvOutput, stringKv } from "porcupine-ts";
import {
  type History,
  type Operation as HistoryOperation,
  outcomeOf,
} from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { canonicalJson } from "../../core/values/json.ts";
import { type Subject, translateAll } from "./subject.ts";
import { keyText, span, unknownOperation } from "./translate.ts";

/** A map of strings. A get that returns null found no key, which is equivalent to "". */
export function kvSubject(history: History): Subject<string, StringKvInput, StringKvOutput> {
  return {
    model: stringKv,
    operations: translateAll(history, translate),
    remarks: () => [],
  };
}

function translate(operation: HistoryOperation): Operation<StringKvInput, StringKvOutput> | null {
  const { invoke, completion } = operation;
  const { f } = invoke;
  const outcome = outcomeOf(operation);
  const key = keyText(invoke) ?? '""';
  if (f === "get") {
    if (outcome !== "ok" || completion === null) return null;
    return { ...span(operation), input: { f, key }, output: textOf(completion) };
  }
  if (f !== "put" && f !== "append" && f !== "delete")
    throw unknownOperation(invoke, "kv", ["get", "put", "append", "delete"]);
  if (outcome === "fail") return null;
  if (f === "delete") return { ...span(operation), input: { f, key }, output: null };
  return { ...span(operation), input: { f, key, value: textOf(invoke) }, output: null };
}

function textOf(op: Op): string {
  const { f, value } = op;
  if (typeof value === "string") return value;
  if (value === null && f === "get") return "";
  const what = `${f} of ${canonicalJson(value)}, which is not a string`;
  throw wrongLine(op, what, "Model kv holds strings. Check other values with model register.");
}
