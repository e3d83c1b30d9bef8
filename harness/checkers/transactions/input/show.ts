import { canonicalJson, type Json } from "../../../core/values/json.ts";
import { APPEND, NIL, READ, type TransactionHistory, UNKNOWN } from "./transaction-history.ts";

/** Only the end of a long list is shown, because all reads share its beginning. */
const SHOWN_ELEMENTS = 8;

/** Formats a transaction: `[append x 1] [r y [1 2]]`. */
export function showTransaction(history: TransactionHistory, transaction: number): string {
  const parts: string[] = [];
  const end = history.firstOps[transaction + 1] as number;
  for (let op = history.firstOps[transaction] as number; op < end; op++)
    parts.push(showOperation(history, op));
  return parts.join(" ");
}

/** The list that a read returned. */
export function showRead(
  { elements, listLengths, listStarts, versionValues }: TransactionHistory,
  read: number,
): string {
  const start = listStarts[read] as number;
  const end = start + Math.max(listLengths[read] as number, 0);
  const first = Math.max(start, end - SHOWN_ELEMENTS);
  const shown = [...elements.subarray(first, end)].map((version) =>
    showJson(versionValues[version] as Json),
  );
  return `[${[...(first > start ? ["..."] : []), ...shown].join(" ")}]`;
}

/** Formats what an operation read or wrote: a list, a value, or `nothing`. */
export function showReturned(history: TransactionHistory, op: number): string {
  if ((history.listLengths[op] as number) >= 0) return showRead(history, op);
  const version = history.opVersions[op] as number;
  if (version === UNKNOWN) return "?";
  return version === NIL ? "nothing" : showVersion(history, version);
}

/** A key, or a value. */
export function showJson(value: Json): string {
  return typeof value === "string" ? value : canonicalJson(value);
}

export function showVersion({ versionValues }: TransactionHistory, version: number): string {
  return showJson(versionValues[version] ?? null);
}

function showOperation(history: TransactionHistory, op: number): string {
  const key = showJson(history.keys[history.opKeys[op] as number] as Json);
  const version = history.opVersions[op] as number;
  if (history.opKinds[op] !== READ)
    return `[${history.opKinds[op] === APPEND ? "append" : "w"} ${key} ${showVersion(history, version)}]`;
  if (version === NIL && history.kind === "rw-register") return `[r ${key} nil]`;
  return `[r ${key} ${showReturned(history, op)}]`;
}
