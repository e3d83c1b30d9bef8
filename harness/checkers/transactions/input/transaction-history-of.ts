import { type History, type Operation, outcomeOf } from "../../../core/history/history.ts";
import { lineOf } from "../../../core/history/op.ts";
import { SkippedOperations } from "../../../core/history/skipped.ts";
import type { Json } from "../../../core/values/json.ts";
import { Collector } from "./collector.ts";
import { looksLikeTransaction } from "./micro-operation.ts";
import type { TransactionHistory, TransactionKind } from "./transaction-history.ts";

/**
 * The transactions of a history: client operations whose value is a list of micro-operations, whatever their `f`. Other
 * operations are skipped. Failed and indeterminate transactions keep the writes of their invocation.
 * @throws UsageError with the line of a `txn` invocation that is not a list of micro-operations of this kind.
 */
export function transactionHistoryOf(history: History, kind: TransactionKind): TransactionHistory {
  return history.view(kind === "list-append" ? listAppends : registers);
}

function listAppends(history: History): TransactionHistory {
  return collect(history, "list-append");
}

function registers(history: History): TransactionHistory {
  return collect(history, "rw-register");
}

function collect(history: History, kind: TransactionKind): TransactionHistory {
  const others = new SkippedOperations();
  const transactions = history.operations.filter((operation) => {
    const isOne = operation.invoke.f === "txn" || looksLikeTransaction(operation.invoke.value);
    if (!isOne) noteOther(others, operation);
    return isOne;
  });
  let opCount = 0;
  for (const { invoke } of transactions)
    if (Array.isArray(invoke.value)) opCount += invoke.value.length;
  const collector = new Collector(kind, opCount);
  for (const operation of transactions) {
    collector.add(operation);
    if (lacksReadResults(operation)) others.add(WITHOUT_RESULT, lineOf(operation.invoke));
  }
  return collector.finish(history, others.all);
}

export const WITHOUT_RESULT = {
  what: "transaction without a result",
  why: "its completion has no value, so the results of its reads are unknown",
  mayHide: true,
};

/** Whether a transaction succeeded without reporting the results of its reads. */
export function lacksReadResults({ completion, invoke }: Operation): boolean {
  const requests = Array.isArray(invoke.value) ? (invoke.value as readonly Json[]) : [];
  return (
    completion?.type === "ok" &&
    completion.value === null &&
    requests.some((each) => Array.isArray(each) && (each[0] === "r" || each[0] === "rp"))
  );
}

export function noteOther(others: SkippedOperations, operation: Operation): void {
  const { invoke } = operation;
  const why = "its value is not a list of reads and writes, so it is not a transaction";
  const mayHide = outcomeOf(operation) !== "fail";
  others.add({ what: `operation '${invoke.f}'`, why, mayHide }, lineOf(invoke));
}
