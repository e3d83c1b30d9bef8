import { assertNever } from "../../../core/assert.ts";
import { renderFinding } from "../../../core/verdicts/render.ts";
import { joinText } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { MOST_FINDINGS } from "../../findings.ts";
import { missingKeyText } from "../../never-written.ts";
import { NO_WRITE, type TransactionHistory } from "../input/transaction-history.ts";
import { linesOf } from "./proof.ts";
import type { BadRead } from "./resolve-reads.ts";
import { keyText, transactionText, valueText } from "./transaction-text.ts";

/** Findings for the reads that every isolation level forbids. */
export function badReadFindings(
  source: TransactionHistory,
  reads: readonly BadRead[],
): readonly Finding[] {
  return reads.slice(0, MOST_FINDINGS).map((bad) => {
    const ops = bad.write === NO_WRITE ? [bad.read] : [bad.read, bad.write];
    const involved = new Set(ops.map((op) => source.opTransactions[op] as number));
    const transactions = [...involved].sort((a, b) => a - b);
    const lines = transactions.map((transaction) => transactionText(source, transaction));
    const finding = {
      anomaly: bad.anomaly,
      message: joinText([...lines, contradictionIn(source, bad)], "\n"),
      ops: linesOf(source, transactions),
      key: source.keys[source.opKeys[bad.read] as number] ?? null,
    };
    return renderFinding(finding, source.source);
  });
}

function contradictionIn(source: TransactionHistory, { anomaly, read, write }: BadRead): string {
  const name = (op: number) => `T${source.opTransactions[op]}`;
  const found = `${name(read)} read ${valueText(source, read)} from ${keyText(source, read)}`;
  switch (anomaly) {
    case "internal":
      return `${found}, though it had just written ${valueText(source, write)} itself`;
    case "future-read":
      return `${found}, a value that it did not write until later`;
    case "G1a":
      return `${found}, but the writer of that value, ${name(write)}, failed`;
    case "G1b":
      return `${found}, an intermediate value that its writer, ${name(write)}, later overwrote`;
    case "garbage-read":
      return `${found}, which no transaction wrote`;
    case "missing-null":
      return `${found}, but ${missingKeyText(valueText(source, read), "null")}`;
    default:
      return assertNever(anomaly);
  }
}
