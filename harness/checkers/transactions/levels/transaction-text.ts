import { canonicalJson } from "../../../core/values/json.ts";
import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import { READ, type TransactionHistory, UNKNOWN } from "../input/transaction-history.ts";

const LONGEST_VALUE = 60;
/** Maximum number of operations shown per transaction. */
const MOST_OPERATIONS = 12;

/** Formats a transaction as `T3: process 1, line 7: r x 2, w y 5`, with the line of its invocation. */
export function transactionText(source: TransactionHistory, transaction: number): Text {
  const { firstOps, invokedAt, processes, processNames } = source;
  const process = String(processNames[processes[transaction] as number]);
  const first = firstOps[transaction] as number;
  const end = firstOps[transaction + 1] as number;
  const shown = Array.from({ length: Math.min(end - first, MOST_OPERATIONS) }, (_, i) =>
    operationText(source, first + i),
  );
  const rest = end - first - shown.length;
  const operations = [...shown, ...(rest > 0 ? [`and ${rest} more`] : [])].join(", ");
  return text`T${transaction}: process ${process}, ${opRef(invokedAt[transaction] as number)}: ${operations}`;
}

function operationText(source: TransactionHistory, op: number): string {
  const f = source.opKinds[op] === READ ? "r" : "w";
  return `${f} ${keyText(source, op)} ${valueText(source, op)}`;
}

export function keyText({ keys, opKeys }: TransactionHistory, op: number): string {
  const key = keys[opKeys[op] as number] ?? null;
  return typeof key === "string" ? key : canonicalJson(key);
}

/** What an operation read or wrote. */
export function valueText({ opVersions, versionValues }: TransactionHistory, op: number): string {
  const version = opVersions[op] as number;
  if (version === UNKNOWN) return "?";
  const value = versionValues[version];
  if (value === undefined) return "nothing";
  const json = canonicalJson(value);
  return json.length > LONGEST_VALUE ? `${json.slice(0, LONGEST_VALUE)}…` : json;
}
