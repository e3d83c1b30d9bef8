import { type Json, jsonEqual } from "../../../core/values/json.ts";
import { ZERO_VALUES } from "../../never-written.ts";
import {
  FAIL,
  NIL,
  NO_WRITE,
  OK,
  READ,
  type TransactionHistory,
  UNKNOWN,
} from "../input/transaction-history.ts";

/** A read that every isolation level forbids. */
export interface BadRead {
  readonly anomaly: "internal" | "future-read" | "G1a" | "G1b" | "garbage-read" | "missing-null";
  /** The operation that read. */
  readonly read: number;
  /** The operation whose write shows that it is wrong, or {@link NO_WRITE}. */
  readonly write: number;
}

/** A special writer: the read returned the key's initial value. */
export const BEGINNING = -1;
/** A special writer: several transactions may have written the value. */
const SEVERAL = -2;

/** The reads of all successful transactions, in history order. */
export interface Reads {
  /** External reads: those that precede their transaction's own write of the key. */
  readonly ops: readonly number[];
  /** By index in `ops`: the transaction that it read from, or {@link BEGINNING}. */
  readonly writers: readonly number[];
  readonly bad: readonly BadRead[];
  /** Reads that were skipped because several transactions wrote the value that they returned. */
  readonly ambiguous: readonly number[];
}

/**
 * Finds the writer of each read. Forbidden and ambiguous reads are omitted from `ops`.
 * @param initial the initial value of every key, in addition to null.
 */
export function resolveReads(source: TransactionHistory, initial: Json): Reads {
  const { firstOps, opKeys, opKinds, opVersions, outcomes, transactionCount } = source;
  const producers = new Producers(source, initial);
  const ops: number[] = [];
  const writers: number[] = [];
  const bad: BadRead[] = [];
  const ambiguous: number[] = [];
  const ownWrites = new Map<number, number>();
  const resolve = (op: number) => {
    const version = opVersions[op] as number;
    const own = ownWrites.get(opKeys[op] as number);
    if (own !== undefined && opVersions[own] === version) return;
    const producer = producers.of(version, op);
    if (own !== undefined) bad.push({ anomaly: "internal", read: op, write: own });
    if (typeof producer !== "number") bad.push({ ...producer, read: op });
    else if (own !== undefined) return;
    else if (producer === SEVERAL) ambiguous.push(op);
    else {
      ops.push(op);
      writers.push(producer);
    }
  };
  for (let transaction = 0; transaction < transactionCount; transaction++) {
    if (outcomes[transaction] !== OK) continue;
    ownWrites.clear();
    const end = firstOps[transaction + 1] as number;
    for (let op = firstOps[transaction] as number; op < end; op++)
      if (opKinds[op] !== READ) ownWrites.set(opKeys[op] as number, op);
      else if (opVersions[op] !== UNKNOWN) resolve(op);
  }
  return { ops, writers, bad, ambiguous };
}

/** Finds the transaction that wrote a version. */
class Producers {
  readonly #source: TransactionHistory;
  readonly #initial: Json;
  /** By version, the writing operations after the first. */
  readonly #others = new Map<number, number[]>();
  /** By key: the history index of the earliest completion of a write to it. */
  readonly #writtenAt = new Map<number, number>();
  /** By write operation: 1 if it is its transaction's last write of the key. */
  readonly #isFinal: Uint8Array;

  constructor(source: TransactionHistory, initial: Json) {
    this.#source = source;
    this.#initial = initial;
    for (const [, op] of source.duplicateWrites) {
      const version = source.opVersions[op] as number;
      this.#others.set(version, [...(this.#others.get(version) ?? []), op]);
    }
    this.#isFinal = finalWrites(source);
    const { completedAt, opKeys, opKinds, opTransactions } = source;
    for (let op = 0; op < opKinds.length; op++) {
      if (opKinds[op] === READ) continue;
      const key = opKeys[op] as number;
      const endedAt = completedAt[opTransactions[op] as number] as number;
      this.#writtenAt.set(key, Math.min(endedAt, this.#writtenAt.get(key) ?? endedAt));
    }
  }

  /** The writing transaction, BEGINNING, SEVERAL, or the anomaly that the read shows. */
  of(version: number, read: number): number | Omit<BadRead, "read"> {
    if (version === NIL) return BEGINNING;
    const { opTransactions, outcomes, versionWriters } = this.#source;
    const reader = opTransactions[read] as number;
    const isInitial =
      this.#initial !== null &&
      jsonEqual(this.#source.versionValues[version] ?? null, this.#initial);
    const first = versionWriters[version] as number;
    if (first === NO_WRITE && !isInitial)
      return {
        anomaly: this.#isMissing(version, read) ? "missing-null" : "garbage-read",
        write: NO_WRITE,
      };
    if (first === NO_WRITE) return BEGINNING;
    const writer = opTransactions[first] as number;
    const isOnly = !isInitial && !this.#others.has(version) && this.#isFinal[first] === 1;
    if (isOnly && writer !== reader && outcomes[writer] !== FAIL) return writer;
    const all = [first, ...(this.#others.get(version) ?? [])];
    const possible = all.filter((op) => outcomes[opTransactions[op] as number] !== FAIL);
    const transactions = new Set(possible.map((op) => opTransactions[op] as number));
    if (transactions.size > 1 || (isInitial && transactions.size > 0)) return SEVERAL;
    const [transaction] = transactions;
    if (transaction === undefined) return isInitial ? BEGINNING : { anomaly: "G1a", write: first };
    if (transaction === reader) {
      const later = possible.find((op) => op > read);
      return later === undefined ? reader : { anomaly: "future-read", write: later };
    }
    if (possible.some((op) => this.#isFinal[op] === 1)) return transaction;
    return { anomaly: "G1b", write: possible[0] ?? first };
  }

  /** Whether the value may be a placeholder, returned instead of null for a key that has not been written yet. */
  #isMissing(version: number, read: number): boolean {
    const { invokedAt, opKeys, opTransactions, versionValues } = this.#source;
    const writtenAt = this.#writtenAt.get(opKeys[read] as number) ?? Number.POSITIVE_INFINITY;
    const readAt = invokedAt[opTransactions[read] as number] as number;
    return writtenAt > readAt && ZERO_VALUES.some((it) => it === versionValues[version]);
  }
}

function finalWrites({ firstOps, opKeys, opKinds, transactionCount }: TransactionHistory) {
  const isFinal = new Uint8Array(opKinds.length);
  const written = new Set<number>();
  for (let transaction = 0; transaction < transactionCount; transaction++) {
    written.clear();
    for (
      let op = (firstOps[transaction + 1] as number) - 1;
      op >= (firstOps[transaction] ?? 0);
      op--
    ) {
      const key = opKeys[op] as number;
      if (opKinds[op] === READ) continue;
      if (!written.has(key)) isFinal[op] = 1;
      written.add(key);
    }
  }
  return isFinal;
}
