import { assertNever } from "../../../core/assert.ts";
import type { Json } from "../../../core/values/json.ts";
import { missingKeyText } from "../../never-written.ts";
import { showReading, showReturned } from "../input/show.ts";
import {
  isOmission,
  NO_WRITE,
  OK,
  READ,
  type TransactionHistory,
  UNKNOWN,
} from "../input/transaction-history.ts";
import type { BadRead, Reads } from "../levels/resolve-reads.ts";
import { fits, Predicate } from "../rows/predicate.ts";
import type { PlainAnomaly } from "./anomaly.ts";

/**
 * Anomalies in individual register reads: values that were never written, aborted reads (G1a), intermediate reads
 * (G1b), and reads that contradict their own transaction (internal, future-read).
 */
export function findRegisterReads(
  history: TransactionHistory,
  { bad }: Reads,
): readonly PlainAnomaly[] {
  return [...bad.map((each) => badRead(history, each)), ...findUnrepeated(history)];
}

function badRead(history: TransactionHistory, bad: BadRead): PlainAnomaly {
  const { anomaly, read, write } = bad;
  const reader = history.opTransactions[read] as number;
  const writer = write === NO_WRITE ? reader : (history.opTransactions[write] as number);
  return {
    name: anomaly,
    transactions: writer === reader ? [reader] : [reader, writer],
    key: keyOf(history, read),
    explain: (name) => {
      const value = (op: number) => showReturned(history, op);
      const found = `${name(reader)} ${showReading(history, read)}`;
      const isAbsent = history.rows && fits(history.rows.observed[read] ?? null, null);
      if (isAbsent && anomaly !== "internal")
        return `${found}, so it saw ${value(read)}, ${whyForbidden(bad, name(writer), value)}.`;
      return `${found}, ${whyForbidden(bad, name(writer), value)}.`;
    },
  };
}

/** The end of a sentence that states the read. @param value formats what an operation read or wrote. */
export function whyForbidden(bad: BadRead, writer: string, value: (op: number) => string): string {
  switch (bad.anomaly) {
    case "internal":
      return `though it had just written ${value(bad.write)} itself`;
    case "future-read":
      return "a value that it did not write until later";
    case "G1a":
      return `but the writer of that value, ${writer}, failed`;
    case "G1b":
      return `an intermediate value that its writer, ${writer}, later overwrote`;
    case "garbage-read":
      return "which no transaction wrote";
    case "missing-null":
      return `but ${missingKeyText(value(bad.read), "null")}`;
    default:
      return assertNever(bad.anomaly);
  }
}

/** Non-repeatable reads: a transaction read two different values of a key without writing it in between. */
function findUnrepeated(history: TransactionHistory): readonly PlainAnomaly[] {
  const { firstOps, opKeys, opKinds, opVersions, outcomes, transactionCount } = history;
  const found: PlainAnomaly[] = [];
  const latest = new Map<number, number>();
  for (let transaction = 0; transaction < transactionCount; transaction++) {
    if (outcomes[transaction] !== OK) continue;
    latest.clear();
    const end = firstOps[transaction + 1] as number;
    for (let op = firstOps[transaction] as number; op < end; op++) {
      const key = opKeys[op] as number;
      const earlier = latest.get(key);
      if (opKinds[op] === READ && opVersions[op] === UNKNOWN && !history.rows) continue;
      if (opKinds[op] === READ && earlier !== undefined && opKinds[earlier] === READ)
        if (disagree(history, earlier, op)) found.push(unrepeated(history, earlier, op));
      if (
        opKinds[op] !== READ ||
        earlier === undefined ||
        (opKinds[earlier] === READ && !isOmission(history, op))
      )
        latest.set(key, op);
    }
  }
  return found;
}

function disagree(
  { opVersions, rows }: TransactionHistory,
  earlier: number,
  later: number,
): boolean {
  if (rows === undefined) return opVersions[earlier] !== opVersions[later];
  const [first = null, second = null] = [rows.observed[earlier], rows.observed[later]];
  if (!(second instanceof Predicate)) return !fits(first, second);
  return !(first instanceof Predicate) && !fits(second, first);
}

function unrepeated(history: TransactionHistory, earlier: number, later: number): PlainAnomaly {
  const transaction = history.opTransactions[later] as number;
  const second = history.rows ? showReading(history, later) : `as ${showReturned(history, later)}`;
  return {
    name: isOmission(history, earlier) || isOmission(history, later) ? "phantom" : "internal",
    transactions: [transaction],
    key: keyOf(history, later),
    explain: (name) =>
      `${name(transaction)} ${showReading(history, earlier)} and then ${second}, and wrote nothing to it in between.`,
  };
}

function keyOf({ keys, opKeys }: TransactionHistory, op: number): Json {
  return keys[opKeys[op] as number] as Json;
}
