import { type Operation, outcomeOf } from "../../core/history/history.ts";
import type { Op } from "../../core/history/op.ts";
import { clip, oneLine, showHidden } from "../../core/text/visible.ts";
import { isJsonArray, type Json, jsonEqual } from "../../core/values/json.ts";
import { type MicroOperation, microOperationsIn, microText } from "./micro-operations.ts";

const VALUE_CHARS = 120;

/** A JSON value on one line, clipped. */
export function valueText(value: Json | undefined, maxChars = VALUE_CHARS): string {
  if (Number.isFinite(value)) return clip(String(value), maxChars);
  return showHidden(clip(JSON.stringify(value) ?? "nothing", maxChars));
}

/** Formats a string without quotes, as in key `k3` or error `timeout`, and any other value as JSON. */
export function nameText(value: Json | undefined, maxChars = VALUE_CHARS): string {
  return typeof value === "string" ? oneLine(value, maxChars) : valueText(value, maxChars);
}

/** JSON over several lines, clipped. */
export function indentedJson(value: Json, maxChars: number): string {
  return showHidden(clip(JSON.stringify(value, null, 2) ?? "nothing", maxChars));
}

/** Formats an invocation: `write k3 7`, `read k3`, `txn r 6, append 7 1`, `transfer 5 from 1 to 4`. */
export function callText({ f, key, value }: Op, maxChars = VALUE_CHARS): string {
  const parts = [oneLine(f, 40)];
  if (key !== undefined) parts.push(nameText(key, Math.min(40, maxChars)));
  if (value !== null) parts.push(invocationValueText(value, maxChars));
  return parts.join(" ");
}

/** Formats the value of an invocation. */
export function invocationValueText(value: Json, maxChars = VALUE_CHARS): string {
  const micro = microOperationsIn(value);
  if (micro) return oneLine(micro.map(invokedMicroText).join(", "), maxChars);
  return transferText(value) ?? valueText(value, maxChars);
}

/** Omits the value of a read, which is still null at invocation. */
function invokedMicroText([f, key, value = null]: MicroOperation): string {
  return value === null ? `${nameText(f, 12)} ${nameText(key, 40)}` : microText([f, key, value]);
}

/** Formats a transfer of the `bank` workload. Returns null for any other value. */
function transferText(value: Json): string | null {
  if (value === null || typeof value !== "object" || isJsonArray(value)) return null;
  const { amount, from, to, ...others } = value;
  const isTransfer = [amount, from, to].every((part) => typeof part === "number");
  if (!isTransfer || Object.keys(others).length > 0) return null;
  return `${amount} from ${from} to ${to}`;
}

/** Formats a completion: a value, `ok`, `failed: ...` or `unknown: ...`. */
export function resultText(operation: Operation, maxChars = VALUE_CHARS): string {
  const { invoke, completion } = operation;
  if (completion === null) return "unknown: never completed";
  const error = completion.error === undefined ? "" : `: ${errorText(completion.error, maxChars)}`;
  const observed =
    completion.observed === undefined ? "" : `, saw ${valueText(completion.observed, maxChars)}`;
  const outcome = outcomeOf(operation);
  if (outcome === "fail") return `failed${error}${observed}`;
  if (outcome === "info") return `unknown${error}${observed}`;
  const micro = microOperationsIn(completion.value);
  if (micro) return readsText(micro, maxChars);
  const repeatsCall = invoke.value !== null && jsonEqual(completion.value, invoke.value);
  return repeatsCall ? "ok" : valueText(completion.value, maxChars);
}

/** Formats only the reads of a transaction, because the invocation already shows its writes. */
function readsText(micro: readonly MicroOperation[], maxChars: number): string {
  const reads = micro.filter(([f]) => f === "r" || f === "rp");
  return reads.length === 0 ? "ok" : oneLine(reads.map((op) => microText(op)).join(", "), maxChars);
}

/** `timeout`, or `client-crashed: no such host` for an error of several parts. */
export function errorText(error: Json, maxChars = VALUE_CHARS): string {
  if (!Array.isArray(error)) return nameText(error, maxChars);
  return clip(error.map((part: Json) => nameText(part, maxChars)).join(": "), maxChars);
}

/** `p3@n2`: the process and, if the history records it, the node that the client contacted. */
export function whereText(operation: Operation): string {
  const node = nodeOf(operation);
  const process = `p${operation.invoke.process}`;
  return node === undefined ? process : `${process}@${oneLine(node, 30)}`;
}

export function nodeOf({ invoke, completion }: Operation): string | undefined {
  return completion?.node ?? invoke.node;
}
