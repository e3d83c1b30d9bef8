import { FAIL, OK, READ, type TransactionHistory } from "../input/transaction-history.ts";
import { BEGINNING, type Reads } from "../levels/resolve-reads.ts";

/** Two writers of one key. One of them came first, and its readers also precede the other. */
export interface Choice {
  readonly key: number;
  readonly writers: readonly [number, number];
}

/** The writers and readers that an order of the transactions must account for. */
export interface Choices {
  /** By transaction: 1 if it is known to have committed. */
  readonly took: Uint8Array;
  /** By key: the transactions that took effect and wrote it. */
  readonly writersOf: readonly (readonly number[])[];
  /** The transactions that read the key from this writer. {@link BEGINNING} is the writer of the initial value. */
  readersOf(key: number, writer: number): readonly number[];
}

/**
 * An indeterminate transaction counts only if one of its writes was read. Omitting the rest cannot cause a false alarm.
 */
export function choicesIn(history: TransactionHistory, reads: Reads): Choices {
  const { firstOps, opKeys, opKinds, opTransactions, outcomes, transactionCount } = history;
  const took = outcomes.map((outcome) => (outcome === OK ? 1 : 0));
  for (const writer of reads.writers)
    if (writer !== BEGINNING && outcomes[writer] !== FAIL) took[writer] = 1;
  const writersOf: number[][] = history.keys.map(() => []);
  for (let transaction = 0; transaction < transactionCount; transaction++) {
    if (took[transaction] === 0) continue;
    const end = firstOps[transaction + 1] as number;
    for (let op = firstOps[transaction] as number; op < end; op++) {
      const writers = writersOf[opKeys[op] as number] as number[];
      if (opKinds[op] !== READ && writers.at(-1) !== transaction) writers.push(transaction);
    }
  }
  const readers = new Map<number, number[]>();
  const place = (key: number, writer: number) => (writer + 1) * history.keys.length + key;
  reads.ops.forEach((op, at) => {
    const own = place(opKeys[op] as number, reads.writers[at] as number);
    const known = readers.get(own);
    const reader = opTransactions[op] as number;
    if (known === undefined) readers.set(own, [reader]);
    else if (known.at(-1) !== reader) known.push(reader);
  });
  return { took, writersOf, readersOf: (key, writer) => readers.get(place(key, writer)) ?? [] };
}

/** Restricts the choices to these transactions. Reads from other transactions are dropped. */
export function choicesAmong(
  { readersOf, took, writersOf }: Choices,
  transactions: readonly number[],
): Choices {
  const kept = new Set(transactions);
  const isKept = (transaction: number) => kept.has(transaction);
  return {
    took: took.map((each, transaction) => (isKept(transaction) ? each : 0)),
    writersOf: writersOf.map((writers) => writers.filter(isKept)),
    readersOf: (key, writer) => readersOf(key, writer).filter(isKept),
  };
}
