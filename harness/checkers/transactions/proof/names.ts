import type { ProcessId } from "../../../core/ids.ts";
import { opRange, opRef, type Text, text } from "../../../core/verdicts/text.ts";
import type { ProofNode } from "../../../core/verdicts/transaction-proof.ts";
import { microOperationsOf } from "../input/micro-operations-of.ts";
import { recordedOperations, showTransaction } from "../input/show.ts";
import { FAIL, OK, type TransactionHistory } from "../input/transaction-history.ts";

/** Labels the transactions of one counterexample T1, T2, ... in order of first mention. */
export class Names {
  readonly #history: TransactionHistory;
  readonly #transactions: number[] = [];

  constructor(history: TransactionHistory) {
    this.#history = history;
  }

  readonly nameOf = (transaction: number): string => {
    const known = this.#transactions.indexOf(transaction);
    return `T${known < 0 ? this.#transactions.push(transaction) : known + 1}`;
  };

  /** Every named transaction, one per line: `T1 = [append x 1] (process 0, lines 4 to 7)`. */
  lines(): readonly Text[] {
    const { completedAt, invokedAt, processes, processNames } = this.#history;
    return this.#transactions.map((transaction, at) => {
      const end = completedAt[transaction] as number;
      const start = invokedAt[transaction] as number;
      const lines = end === Infinity ? text`${opRef(start)}, outcome unknown` : opRange(start, end);
      const process = String(processNames[processes[transaction] as number]);
      return text`T${at + 1} = ${showTransaction(this.#history, transaction)} (process ${process}, ${lines})`;
    });
  }

  /** Every named transaction, with its operations. */
  nodes(): readonly ProofNode[] {
    return this.#transactions.map((transaction) =>
      nodeOf(this.#history, transaction, this.nameOf(transaction)),
    );
  }

  /** The history indexes of all named transactions, in ascending order. */
  ops(): readonly number[] {
    return linesOf(this.#history, this.#transactions);
  }
}

/** A transaction as a node of a counterexample. */
export function nodeOf(history: TransactionHistory, transaction: number, name: string): ProofNode {
  const { completedAt, invokedAt, outcomes, processes, processNames } = history;
  const end = completedAt[transaction] as number;
  const outcome = outcomes[transaction];
  return {
    name,
    process: processNames[processes[transaction] as number] as ProcessId,
    index: invokedAt[transaction] as number,
    completedIndex: end === Infinity ? null : end,
    outcome: outcome === OK ? "ok" : outcome === FAIL ? "fail" : "info",
    ops: recordedOperations(history, transaction) ?? microOperationsOf(history, transaction),
  };
}

/** The history indexes of these transactions' invocations and completions. */
export function linesOf(
  { completedAt, invokedAt }: TransactionHistory,
  transactions: readonly number[],
): readonly number[] {
  return transactions
    .flatMap((transaction) => [invokedAt[transaction] ?? 0, completedAt[transaction] ?? 0])
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
}
