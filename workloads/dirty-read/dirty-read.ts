import { random, type Seed } from "../../harness/core/random.ts";
import { canonicalJson } from "../../harness/core/values/json.ts";
import { text } from "../../harness/core/verdicts/text.ts";
import type { OpTemplate } from "../../harness/generator/index.ts";
import type { FoundAnomaly } from "../transactions/anomaly-checker.ts";
import { allClientsRead } from "../transactions/read-all.ts";
import { transactionWorkload } from "../transactions/transaction-workload.ts";
import type { Transaction } from "../transactions/transactions-of.ts";
import type { Workload } from "../workload.ts";

/** With more keys, nearly all writers would conflict. */
const MAX_KEYS = 4;

export const dirtyRead: Workload = transactionWorkload({
  name: "dirty-read",
  summary: "each writer sets all keys to one value: readers see no mixed or aborted writes",
  op: dirtyReadOp,
  finalGenerator: ({ keyCount }) => allClientsRead(keysIn(keyCount)),
  find: findDirtyReads,
});

/** Half of the transactions write a unique value to all keys, and half read all keys, in random order. */
export function dirtyReadOp(seed: Seed, n: number, keyCount: number): OpTemplate {
  const rng = random(seed, "op", n);
  const keys = rng.shuffle(Array.from({ length: keysIn(keyCount) }, (_, key) => key));
  const isWriter = rng.chance(1, 2);
  return { f: "txn", value: keys.map((key) => (isWriter ? ["w", key, n + 1] : ["r", key, null])) };
}

function keysIn(keyCount: number): number {
  return Math.min(MAX_KEYS, Math.max(2, keyCount));
}

/** Finds reads of unwritten values, of failed writes, and of values from two different writers. */
export function findDirtyReads(transactions: readonly Transaction[]): readonly FoundAnomaly[] {
  const writers = new Map<string, Transaction>();
  for (const transaction of transactions)
    for (const value of transaction.writes.values()) writers.set(canonicalJson(value), transaction);
  return transactions.flatMap((reader) => badReads(reader, writers));
}

function badReads(
  reader: Transaction,
  writers: ReadonlyMap<string, Transaction>,
): readonly FoundAnomaly[] {
  const found: FoundAnomaly[] = [];
  const values = [...new Set([...reader.reads.values()].map(canonicalJson))];
  for (const value of values) {
    if (value === "null") continue;
    const writer = writers.get(value);
    if (writer === undefined)
      found.push({
        anomaly: "garbage-read",
        message: text`${reader.name} read ${value}, which no transaction wrote.`,
        ops: reader.ops,
      });
    else if (writer.outcome === "fail")
      found.push({
        anomaly: "G1a",
        message: text`${reader.name} read ${value}, but ${writer.name}, which wrote it, failed.`,
        ops: [...writer.ops, ...reader.ops],
      });
  }
  if (values.length > 1) {
    const shown = [...reader.reads].map(([key, value]) => `${key}: ${canonicalJson(value)}`);
    const message = text`${reader.name} read ${shown.join(", ")}, although every writer sets all keys to the same value.`;
    found.push({ anomaly: "fractured-read", message, ops: reader.ops });
  }
  return found;
}
