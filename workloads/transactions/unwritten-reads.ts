import { canonicalJson, isJsonArray, type Json } from "../../harness/core/values/json.ts";
import { text } from "../../harness/core/verdicts/text.ts";
import type { FoundAnomaly } from "./anomaly-checker.ts";
import type { Transaction } from "./transactions-of.ts";

/**
 * Finds reads of values that no transaction had written to the key, or only one that failed. Requires that no value is
 * written to a key twice.
 */
export function findUnwrittenReads(
  transactions: readonly Transaction[],
  keys: "registers" | "lists" = "registers",
): readonly FoundAnomaly[] {
  const writers = new Map<string, Transaction>();
  for (const transaction of transactions)
    for (const [key, value] of transaction.writes)
      writers.set(`${key} ${canonicalJson(value)}`, transaction);
  return transactions.flatMap((reader) => {
    /** A value that is in several keys is reported once. */
    const found = new Map<string, FoundAnomaly>();
    for (const [key, read] of reader.reads) {
      if (read === null) continue;
      const isList = keys === "lists" && isJsonArray(read);
      const values = (isList ? read : [read]).map(canonicalJson);
      for (const value of values) {
        const writer = isList || keys === "registers" ? writers.get(`${key} ${value}`) : undefined;
        const anomaly = anomalyOf(reader, value, writer);
        if (anomaly) found.set(value, anomaly);
      }
      if (new Set(values).size < values.length) found.set(`twice ${key}`, repeated(reader, read));
    }
    return [...found.values()];
  });
}

function anomalyOf(reader: Transaction, value: string, writer?: Transaction): FoundAnomaly | null {
  if (writer === undefined || Math.min(...writer.ops) > Math.max(...reader.ops))
    return {
      anomaly: "garbage-read",
      message: text`${reader.name} read ${value}, which no transaction had written.`,
      ops: reader.ops,
    };
  if (writer.outcome !== "fail") return null;
  return {
    anomaly: "G1a",
    message: text`${reader.name} read ${value}, but ${writer.name}, which wrote it, failed.`,
    ops: [...writer.ops, ...reader.ops],
  };
}

function repeated({ name, ops }: Transaction, list: Json): FoundAnomaly {
  const message = text`${name} read ${canonicalJson(list)}, which has an element twice.`;
  return { anomaly: "duplicate-elements", message, ops };
}
