import { clip } from "../../../core/text/visible.ts";
import { canonicalJson, isJsonArray, type Json } from "../../../core/values/json.ts";
import { Lookup, type Observed, Predicate } from "../rows/predicate.ts";
import { APPEND, NIL, READ, type TransactionHistory, UNKNOWN } from "./transaction-history.ts";

/** Only the end of a long list is shown, because all reads share its beginning. */
const SHOWN_ELEMENTS = 8;
/** Bulk writes and the results of predicate reads can be long. */
const [SHOWN_OPERATIONS, LONGEST_RESULT] = [16, 120];

/** Formats a transaction: `[append x 1] [r y [1 2]]`. */
export function showTransaction(history: TransactionHistory, transaction: number): string {
  const recorded = recordedOperations(history, transaction);
  if (recorded !== null) {
    const shown = recorded.slice(0, SHOWN_OPERATIONS).map((step) => {
      const words = [step]
        .flat()
        .map((it) => (it === null ? "nil" : clip(showJson(it), LONGEST_RESULT)));
      return `[${words.join(" ")}]`;
    });
    const more = recorded.length - shown.length;
    return `${shown.join(" ")}${more > 0 ? ` and ${more} more` : ""}`;
  }
  const parts: string[] = [];
  const end = history.firstOps[transaction + 1] as number;
  for (let op = history.firstOps[transaction] as number; op < end; op++)
    parts.push(showOperation(history, op));
  return parts.join(" ");
}

/** The micro-operations of a transaction on rows, as the history has them. Null for other transactions. */
export function recordedOperations(
  { rows }: TransactionHistory,
  transaction: number,
): readonly Json[] | null {
  const { completion, invoke } = rows?.operations[transaction] ?? {};
  return (
    [completion?.type === "ok" ? completion.value : null, invoke?.value].find(isJsonArray) ?? null
  );
}

/** Formats a read as the rest of a sentence about its transaction: `read x as 1`. */
export function showReading(history: TransactionHistory, op: number): string {
  const key = showJson(history.keys[history.opKeys[op] as number] ?? null);
  if (history.rows === undefined) return `read ${key} as ${showReturned(history, op)}`;
  return showObserved(key, history.rows.observed[op] ?? null);
}

export function showObserved(key: string, observed: Observed): string {
  if (observed instanceof Lookup)
    return `${observed.isFound ? "found" : "did not find"} ${key} in ${observed.text}`;
  if (observed instanceof Predicate)
    return `did not find ${key} among the rows that match ${observed.text}`;
  return observed === null ? `did not find ${key}` : `read ${key} as ${showJson(observed)}`;
}

/** Formats the write of a version: `write of 1`, `append of 1` or `delete`. */
export function showWrite(history: TransactionHistory, version: number): string {
  if (history.versionValues[version] === null) return "delete";
  return `${history.kind === "list-append" ? "append" : "write"} of ${showVersion(history, version)}`;
}

/** The value that a key starts with. */
export function showInitial({ rows }: TransactionHistory, key: number): string {
  return showJson(rows?.initialValues[key] ?? "nothing");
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
  return version === NIL
    ? showInitial(history, history.opKeys[op] as number)
    : showVersion(history, version);
}

/** A key, or a value. */
export function showJson(value: Json): string {
  return typeof value === "string" ? value : canonicalJson(value);
}

export function showVersion({ rows, versionValues }: TransactionHistory, version: number): string {
  return showJson(versionValues[version] ?? (rows ? "a tombstone" : null));
}

function showOperation(history: TransactionHistory, op: number): string {
  const key = showJson(history.keys[history.opKeys[op] as number] as Json);
  const version = history.opVersions[op] as number;
  if (history.opKinds[op] !== READ)
    return `[${history.opKinds[op] === APPEND ? "append" : "w"} ${key} ${showVersion(history, version)}]`;
  if (version === NIL && history.kind === "rw-register") return `[r ${key} nil]`;
  return `[r ${key} ${showReturned(history, op)}]`;
}
