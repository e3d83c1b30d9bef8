import { renderFinding } from "../../../core/verdicts/render.ts";
import { joinText } from "../../../core/verdicts/text.ts";
import type { Finding } from "../../../core/verdicts/verdict.ts";
import { MOST_FINDINGS } from "../../findings.ts";
import { whyForbidden } from "../anomalies/register-reads.ts";
import { NO_WRITE, type TransactionHistory } from "../input/transaction-history.ts";
import { linesOf } from "../proof/names.ts";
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

function contradictionIn(source: TransactionHistory, bad: BadRead): string {
  const name = (op: number) => `T${source.opTransactions[op]}`;
  const value = (op: number) => valueText(source, op);
  const found = `${name(bad.read)} read ${value(bad.read)} from ${keyText(source, bad.read)}`;
  return `${found}, ${whyForbidden(bad, name(bad.write), value)}`;
}
