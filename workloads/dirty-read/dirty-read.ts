import { random, type Seed } from "../../harness/core/random.ts";
import { canonicalJson } from "../../harness/core/values/json.ts";
import { text } from "../../harness/core/verdicts/text.ts";
import type { OpTemplate } from "../../harness/generator/index.ts";
import type { FoundAnomaly } from "../transactions/anomaly-checker.ts";
import { findMissedWrites } from "../transactions/missed-writes.ts";
import { allClientsRead } from "../transactions/read-all.ts";
import { transactionWorkload } from "../transactions/transaction-workload.ts";
import type { Transaction } from "../transactions/transactions-of.ts";
import { findUnwrittenReads } from "../transactions/unwritten-reads.ts";
import type { Workload } from "../workload.ts";

/** With more keys, nearly all writers would conflict. */
const MAX_KEYS = 4;

export const dirtyRead: Workload = transactionWorkload({
  name: "dirty-read",
  summary: "each writer sets all keys to one value: readers see no mixed or aborted writes",
  op: dirtyReadOp,
  finalGenerator: ({ keyCount }) => allClientsRead(keysIn(keyCount)),
  find: (transactions) => [...findDirtyReads(transactions), ...findMissedWrites(transactions)],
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
  return [...findUnwrittenReads(transactions), ...transactions.flatMap(fracturedRead)];
}

function fracturedRead({ name, ops, reads }: Transaction): readonly FoundAnomaly[] {
  if (new Set([...reads.values()].map(canonicalJson)).size <= 1) return [];
  const shown = [...reads].map(([key, value]) => `${key}: ${canonicalJson(value)}`);
  const message = text`${name} read ${shown.join(", ")}, although every writer sets all keys to the same value.`;
  return [{ anomaly: "fractured-read", message, ops }];
}
