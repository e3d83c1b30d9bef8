import type { Seed } from "../../harness/core/random.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import { joinText, text } from "../../harness/core/verdicts/text.ts";
import type { OpTemplate } from "../../harness/generator/index.ts";
import type { FoundAnomaly } from "../transactions/anomaly-checker.ts";
import { findMissedWrites } from "../transactions/missed-writes.ts";
import { someClientReads } from "../transactions/read-all.ts";
import { transactionWorkload } from "../transactions/transaction-workload.ts";
import type { Transaction } from "../transactions/transactions-of.ts";
import { findUnwrittenReads } from "../transactions/unwritten-reads.ts";
import type { Workload } from "../workload.ts";

const UPDATES_PER_KEY = 8;

export const lostUpdate: Workload = transactionWorkload({
  name: "lost-update",
  summary: "read-modify-write transactions: no two of them overwrite the same version",
  op: lostUpdateOp,
  looks: false,
  finalGenerator: (_options, history) => someClientReads(history),
  find: (transactions) => [
    ...findLostUpdates(transactions),
    ...findMissedWrites(transactions),
    ...findUnwrittenReads(transactions),
  ],
});

/**
 * Updates one key after another, with unique values. With `turns`, it cycles through `keyCount` keys, so that it
 * revisits keys that a fault left in an uncertain state.
 */
export function lostUpdateOp(_seed: Seed, n: number, keyCount: number, turns: boolean): OpTemplate {
  const turn = Math.floor(n / UPDATES_PER_KEY);
  const key = turns ? turn % keyCount : turn;
  return {
    f: "txn",
    value: [
      ["r", key, null],
      ["w", key, n + 1],
    ],
  };
}

/** Finds committed transactions that read the same version of a key and overwrote it. */
export function findLostUpdates(transactions: readonly Transaction[]): readonly FoundAnomaly[] {
  /** By key and value: the transactions that overwrote that version. */
  const replaced = new Map<string, Transaction[]>();
  for (const transaction of transactions)
    for (const [key, value] of transaction.reads) {
      if (!transaction.writes.has(key)) continue;
      const version = `${key} ${canonicalJson(value)}`;
      replaced.set(version, [...(replaced.get(version) ?? []), transaction]);
    }
  return [...replaced].flatMap(([version, by]): readonly FoundAnomaly[] => {
    if (by.length < 2) return [];
    const [key = ""] = version.split(" ");
    const writes = joinText(
      by.map(({ name, writes }) => text`${name} by ${shown(writes.get(key))}`),
      ", ",
    );
    const message = text`${shown(by[0]?.reads.get(key))} in key ${key} was replaced ${by.length} times: ${writes}.`;
    return [{ anomaly: "lost-update", message, ops: by.flatMap(({ ops }) => ops), key }];
  });
}

function shown(value: Json | undefined): string {
  return canonicalJson(value ?? null);
}
