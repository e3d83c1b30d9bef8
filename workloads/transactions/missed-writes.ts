import { partitionPoint } from "../../harness/core/values/binary-search.ts";
import { canonicalJson, isJsonArray, type Json } from "../../harness/core/values/json.ts";
import { text } from "../../harness/core/verdicts/text.ts";
import type { FoundAnomaly } from "./anomaly-checker.ts";
import type { Transaction } from "./transactions-of.ts";

/** The acknowledged writers of one key. */
interface Writers {
  /** In the order of their acknowledgments. */
  readonly all: Transaction[];
  /** For each of them: the writer that started last, of it and those before it. */
  readonly latest: Transaction[];
  readonly byValue: Map<string, Transaction>;
  /** The writer that read each value and replaced it. */
  readonly successors: Map<string, Transaction>;
}

/**
 * Finds reads that miss a write which was acknowledged before they started. Only models with real-time order forbid
 * this. Requires that no value is written to a key twice.
 */
export function findMissedWrites(transactions: readonly Transaction[]): readonly FoundAnomaly[] {
  const byKey = writersByKey(transactions);
  return transactions.flatMap((reader) =>
    [...reader.reads].flatMap(([key, value]): readonly FoundAnomaly[] => {
      const writers = byKey.get(key);
      const writer = writers && missedWriter(writers, key, value, startOf(reader));
      if (writer === undefined) return [];
      const written = canonicalJson(writer.writes.get(key) ?? null);
      const message = text`${writer.name} wrote ${written} to key ${key} and was acknowledged; ${reader.name}, a ${reader.isFinal ? "final" : "later"} read, still returned the earlier value ${canonicalJson(value)}.`;
      return [{ anomaly: "G-single-realtime", message, ops: [...writer.ops, ...reader.ops], key }];
    }),
  );
}

function writersByKey(transactions: readonly Transaction[]): ReadonlyMap<string, Writers> {
  const byKey = new Map<string, Writers>();
  const acknowledged = transactions.filter(({ outcome }) => outcome === "ok");
  for (const writer of acknowledged.sort((a, b) => endOf(a) - endOf(b)))
    for (const [key, value] of writer.writes) {
      const own: Writers = byKey.get(key) ?? {
        all: [],
        latest: [],
        byValue: new Map(),
        successors: new Map(),
      };
      byKey.set(key, own);
      const last = own.latest.at(-1);
      own.all.push(writer);
      own.latest.push(last && startOf(last) > startOf(writer) ? last : writer);
      own.byValue.set(canonicalJson(value), writer);
      for (const older of [null, writer.reads.get(key) ?? null].map(canonicalJson))
        if (!own.successors.has(older) && older !== canonicalJson(value))
          own.successors.set(older, writer);
    }
  return byKey;
}

function missedWriter(
  writers: Writers,
  key: string,
  value: Json,
  start: number,
): Transaction | undefined {
  const { all, byValue, latest, successors } = writers;
  const count = partitionPoint(0, all.length, (at) => endOf(all[at] as Transaction) < start);
  if (isJsonArray(value))
    return all.slice(0, count).find(({ writes }) => !value.includes(writes.get(key) ?? null));
  const successor = successors.get(canonicalJson(value));
  if (successor && endOf(successor) < start) return successor;
  const [source, newest] = [byValue.get(canonicalJson(value)), latest[count - 1]];
  return source && newest && endOf(source) < startOf(newest) ? newest : undefined;
}

function startOf({ ops }: Transaction): number {
  return Math.min(...ops);
}

function endOf({ ops }: Transaction): number {
  return Math.max(...ops);
}
