import { canonicalJson } from "../../harness/core/values/json.ts";
import { text } from "../../harness/core/verdicts/text.ts";
import type { FoundAnomaly } from "./anomaly-checker.ts";
import type { Transaction } from "./transactions-of.ts";

/**
 * Finds final reads that returned a version which an acknowledged transaction had overwritten before the read started.
 * Only models with real-time order forbid this. Requires that no value is written to a key twice.
 */
export function findMissedWrites(transactions: readonly Transaction[]): readonly FoundAnomaly[] {
  /** By key and value: the first acknowledged transaction that is known to follow that version. */
  const successors = new Map<string, Transaction>();
  for (const transaction of transactions.toReversed()) {
    if (transaction.outcome !== "ok") continue;
    for (const key of transaction.writes.keys())
      for (const older of [null, transaction.reads.get(key) ?? null])
        successors.set(`${key} ${canonicalJson(older)}`, transaction);
  }
  const found: FoundAnomaly[] = [];
  for (const { name, ops, reads } of transactions.filter(({ isFinal }) => isFinal))
    for (const [key, value] of reads) {
      const read = canonicalJson(value);
      const writer = successors.get(`${key} ${read}`);
      if (writer === undefined || Math.max(...writer.ops) > Math.min(...ops)) continue;
      const written = canonicalJson(writer.writes.get(key) ?? null);
      if (written === read) continue;
      const message = text`${writer.name} wrote ${written} to key ${key} and was acknowledged; ${name}, a final read, still returned the earlier value ${read}.`;
      found.push({ anomaly: "G-single-realtime", message, ops: [...writer.ops, ...ops], key });
    }
  return found;
}
