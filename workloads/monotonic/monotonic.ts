import { random, type Seed } from "../../harness/core/random.ts";
import { canonicalJson, type Json } from "../../harness/core/values/json.ts";
import { type Text, text } from "../../harness/core/verdicts/text.ts";
import type { OpTemplate } from "../../harness/generator/index.ts";
import type { FoundAnomaly } from "../transactions/anomaly-checker.ts";
import { findMissedWrites } from "../transactions/missed-writes.ts";
import { allClientsRead } from "../transactions/read-all.ts";
import { transactionWorkload } from "../transactions/transaction-workload.ts";
import type { Transaction } from "../transactions/transactions-of.ts";
import { findUnwrittenReads } from "../transactions/unwritten-reads.ts";
import type { Workload } from "../workload.ts";

/** After this many operations, the workload moves to fresh keys, which keeps the lists short. */
const OPS_PER_ROUND = 60;

export const monotonic: Workload = transactionWorkload({
  name: "monotonic",
  summary: "append-only lists: no client sees a list shrink or misses its own appends",
  op: monotonicOp,
  finalGenerator: ({ keyCount }, history) => allClientsRead(keyCount, history),
  find: (transactions) => [
    ...findRegressions(transactions),
    ...findMissedWrites(transactions),
    ...findUnwrittenReads(transactions, "lists"),
  ],
});

/** Half appends of increasing numbers and half reads, each on a single key. */
export function monotonicOp(seed: Seed, n: number, keyCount: number): OpTemplate {
  const rng = random(seed, "op", n);
  const key = keyCount * Math.floor(n / OPS_PER_ROUND) + rng.below(keyCount);
  return { f: "txn", value: [rng.chance(1, 2) ? ["append", key, n + 1] : ["r", key, null]] };
}

/** What a client knows of one list. */
interface Known {
  /** The list that the client last read, and the transaction that read it. */
  readonly list: readonly Json[];
  readonly reader: Transaction | null;
  /** The client's acknowledged appends, in order. */
  readonly own: readonly (readonly [value: Json, by: Transaction])[];
}

const NOTHING: Known = { list: [], reader: null, own: [] };

/** Finds reads that contradict the same client's earlier reads or appends. */
export function findRegressions(transactions: readonly Transaction[]): readonly FoundAnomaly[] {
  const found: FoundAnomaly[] = [];
  const known = new Map<string, Known>();
  for (const transaction of transactions) {
    if (transaction.outcome !== "ok") continue;
    for (const [key, value] of transaction.reads) {
      const place = `${transaction.process} ${key}`;
      const before = known.get(place) ?? NOTHING;
      const list = Array.isArray(value) ? value : [];
      found.push(...regressionsIn(transaction, key, list, before));
      known.set(place, { ...before, list, reader: transaction });
    }
    for (const [key, value] of transaction.writes) {
      const place = `${transaction.process} ${key}`;
      const before = known.get(place) ?? NOTHING;
      known.set(place, { ...before, own: [...before.own, [value, transaction]] });
    }
  }
  return found;
}

function regressionsIn(
  read: Transaction,
  key: string,
  list: readonly Json[],
  { list: before, own, reader }: Known,
): readonly FoundAnomaly[] {
  const found: FoundAnomaly[] = [];
  const report = (anomaly: FoundAnomaly["anomaly"], other: Transaction, message: Text) =>
    found.push({ anomaly, message, key, ops: [...other.ops, ...read.ops] });
  const shown = canonicalJson(list);
  const common = Math.min(list.length, before.length);
  const parts = list.slice(0, common).findIndex((value, at) => value !== before[at]);
  if (reader !== null && parts >= 0)
    report(
      "incompatible-order",
      reader,
      text`${read.name} read key ${key} as ${shown}, and ${reader.name} of the same client as ${canonicalJson(before)}: neither is a prefix of the other.`,
    );
  else if (reader !== null && list.length < before.length)
    report(
      "G-single-process",
      reader,
      text`${read.name} read key ${key} as ${shown}, after ${reader.name} of the same client had read ${canonicalJson(before)}.`,
    );
  const [missed] = own.filter(([value]) => !list.includes(value));
  if (missed !== undefined)
    report(
      "G-single-process",
      missed[1],
      text`${read.name} read key ${key} as ${shown}, without ${canonicalJson(missed[0])}, which its own client had appended in ${missed[1].name}.`,
    );
  const places = own.map(([value]) => list.indexOf(value)).filter((place) => place >= 0);
  const turned = places.findIndex((place, at) => at > 0 && place < (places[at - 1] as number));
  if (turned > 0)
    report(
      "G0-process",
      own[turned]?.[1] ?? read,
      text`${read.name} read key ${key} as ${shown}, which has its own client's appends out of order.`,
    );
  return found;
}
