import { random, type Seed } from "../../harness/core/random.ts";
import { text } from "../../harness/core/verdicts/text.ts";
import type { OpTemplate } from "../../harness/generator/index.ts";
import type { FoundAnomaly } from "../transactions/anomaly-checker.ts";
import { findMissedWrites } from "../transactions/missed-writes.ts";
import { someClientReads } from "../transactions/read-all.ts";
import { transactionWorkload } from "../transactions/transaction-workload.ts";
import type { Transaction } from "../transactions/transactions-of.ts";
import { findUnwrittenReads } from "../transactions/unwritten-reads.ts";
import type { Workload } from "../workload.ts";

/** Each pair of keys gets two writes and this many concurrent reads of both keys. */
const READS_PER_PAIR = 6;
const OPS_PER_PAIR = READS_PER_PAIR + 2;

export const longFork: Workload = transactionWorkload({
  name: "long-fork",
  summary: "two concurrent writes: no two readers observe them in opposite orders",
  op: longForkOp,
  finalGenerator: (_options, history) => someClientReads(history),
  find: (transactions) => [
    ...findLongForks(transactions),
    ...findMissedWrites(transactions),
    ...findUnwrittenReads(transactions),
  ],
});

/** Uses the key pairs (0, 1), (2, 3) and so on, in order. Each key is written once. */
export function longForkOp(seed: Seed, n: number): OpTemplate {
  const pair = Math.floor(n / OPS_PER_PAIR);
  const place = n % OPS_PER_PAIR;
  const keys = [2 * pair, 2 * pair + 1];
  if (place < 2) return { f: "txn", value: [["w", keys[place] as number, 1]] };
  const ordered = random(seed, "read", n).shuffle(keys);
  return { f: "txn", value: ordered.map((key) => ["r", key, null]) };
}

/** Finds two readers of a pair that each saw a write that the other missed. */
export function findLongForks(transactions: readonly Transaction[]): readonly FoundAnomaly[] {
  /** By pair, and by the only key that was visible: the first reader that saw this state. */
  const forks = new Map<string, Map<string, Transaction>>();
  for (const transaction of transactions) {
    const keys = [...transaction.reads.keys()];
    const [seen, ...others] = keys.filter((key) => transaction.reads.get(key) !== null);
    if (keys.length !== 2 || seen === undefined || others.length > 0) continue;
    const pair = keys.toSorted().join();
    const halves = forks.get(pair) ?? new Map<string, Transaction>();
    if (!halves.has(seen)) halves.set(seen, transaction);
    forks.set(pair, halves);
  }
  return [...forks.values()].flatMap((halves) => longForkOf([...halves]));
}

function longForkOf(
  halves: readonly (readonly [key: string, reader: Transaction])[],
): readonly FoundAnomaly[] {
  const [one, other] = halves;
  if (one === undefined || other === undefined) return [];
  const [[key, reader], [otherKey, otherReader]] = [one, other];
  const message = text`${reader.name} saw the write of key ${key} but not of key ${otherKey}; ${otherReader.name} saw the write of key ${otherKey} but not of key ${key}. No order of the two writes explains both.`;
  return [
    {
      anomaly: "G-nonadjacent",
      violates: "prefix",
      message,
      ops: [...reader.ops, ...otherReader.ops],
      key: [key, otherKey],
    },
  ];
}
