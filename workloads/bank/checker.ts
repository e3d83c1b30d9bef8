import type { Checker } from "../../harness/checkers/checker.ts";
import type { NamedChecker } from "../../harness/checkers/named-checker.ts";
import { TRANSACTION_ANOMALIES } from "../../harness/checkers/transactions/anomalies/meanings.ts";
import { modelsBrokenBy } from "../../harness/checkers/transactions/models.ts";
import { START_BALANCE } from "../../harness/core/accounts.ts";
import { type PromisedModel, transactionModelsIn } from "../../harness/core/consistency.ts";
import type { History } from "../../harness/core/history.ts";
import { canonicalJson, type Json } from "../../harness/core/json.ts";
import type { Finding } from "../../harness/core/verdict.ts";
import { amountOf, amountText } from "./amounts.ts";
import { balancesOf, othersIn, type Read, readsOf, type Transfer, transfersOf } from "./deeds.ts";
import { proofOfTotal } from "./proof.ts";

export const BANK: NamedChecker = {
  name: "bank",
  summary: "transfers between accounts: every read finds the same total, and none is overdrawn",
  uses: ["consistencyModels", "initial"],
  create: ({ consistencyModels, initial }) => bankChecker(consistencyModels, totalFrom(initial)),
};

/** So many findings are told; all are counted. */
const MAX_TOLD = 8;

/** No money comes or goes only where reads see no transfer by halves, and no two transfers overwrite each other. */
const KEEPS_TOTALS_ONLY_WITHOUT = ["G-single", "lost-update"] as const;

/**
 * Every read of all accounts must find the total that they began with, and no balance below zero (Jepsen's `bank`). Invalid when
 * one did not and a promised model keeps totals; by default that is strict-serializable. Unknown when nothing was read.
 *
 * @param total what the accounts hold together, given how many there are. Null: nobody knows; as no transfer changes it, it is what
 *   most reads found.
 */
export function bankChecker(
  promised: readonly PromisedModel[] | null,
  total: ((accountCount: number) => number) | null = (count) => START_BALANCE * count,
): Checker {
  const models = transactionModelsIn(promised) ?? ["strict-serializable"];
  const keepers = models.filter(keepsTotals);
  return {
    name: "bank",
    anomalies: {
      ...TRANSACTION_ANOMALIES,
      "negative-balance": "An account was overdrawn.",
    },
    async check(history: History) {
      const reads = readsOf(history);
      if (reads.length === 0)
        return { valid: "unknown", reason: "No read of the accounts is known to have succeeded." };
      const transfers = transfersOf(history);
      const setAside = othersIn(history);
      const totalOf: TotalOf =
        total === null ? mostFrequentTotal(reads) : (count) => amountOf(total(count));
      const findings = reads.flatMap((read) => wrongIn(read, transfers, totalOf));
      const valid = findings.length === 0 || keepers.length === 0;
      const anomalies: Record<string, number> = {};
      for (const { anomaly } of findings) anomalies[anomaly] = (anomalies[anomaly] ?? 0) + 1;
      return {
        valid,
        ...(!valid && {
          reason: `${keepers.join(", ")} cannot hold. Found: ${Object.keys(anomalies).join(", ")}.`,
        }),
        ...(findings.length > 0 && { findings: findings.slice(0, MAX_TOLD) }),
        ...(setAside.length > 0 && { setAside }),
        details: { anomalies, ...figuresOf(reads, transfers) },
      };
    },
  };
}

function keepsTotals(model: PromisedModel): boolean {
  return KEEPS_TOTALS_ONLY_WITHOUT.every((anomaly) =>
    [...modelsBrokenBy([anomaly])].some((ruledOut) => ruledOut === model),
  );
}

/** In millionths. */
type TotalOf = (accountCount: number) => bigint | null;

/** Of several that were found equally often, the one that was found first. */
function mostFrequentTotal(reads: readonly Read[]): TotalOf {
  const counts = new Map<bigint, number>();
  for (const read of reads) {
    const balances = balancesOf(read);
    if (balances !== null) counts.set(sum(balances), (counts.get(sum(balances)) ?? 0) + 1);
  }
  const [most] = [...counts].sort(([, a], [, b]) => b - a);
  return () => most?.[0] ?? 0n;
}

function wrongIn(read: Read, transfers: readonly Transfer[], totalOf: TotalOf): readonly Finding[] {
  const balances = balancesOf(read);
  if (balances === null)
    return [
      {
        anomaly: "garbage-read",
        message: `The read of line ${read.invokedAt} gave ${canonicalJson(read.value)}, which is no list of balances.`,
        ops: read.ops,
      },
    ];
  const findings: Finding[] = [];
  const total = sum(balances);
  const expected = totalOf(balances.size);
  if (expected !== null && total !== expected)
    findings.push(proofOfTotal(read, { total, expected }, transfers));
  for (const [account, balance] of balances)
    if (balance < 0n)
      findings.push({
        anomaly: "negative-balance",
        message: `The read of line ${read.invokedAt} found ${amountText(balance)} on account ${account}: a transfer took what was not there.`,
        ops: read.ops,
        key: account,
      });
  return findings;
}

function figuresOf(reads: readonly Read[], transfers: readonly Transfer[]) {
  const totals = reads.flatMap((read) => {
    const balances = balancesOf(read);
    return balances === null ? [] : [Number(amountText(sum(balances)))];
  });
  const low = totals.reduce((least, each) => Math.min(least, each), Number.POSITIVE_INFINITY);
  const high = totals.reduce((most, each) => Math.max(most, each), Number.NEGATIVE_INFINITY);
  return {
    reads: reads.length,
    transfers: transfers.filter(({ outcome }) => outcome === "ok").length,
    ...(totals.length > 0 && { lowestTotal: low, highestTotal: high }),
  };
}

function sum(balances: ReadonlyMap<string, bigint>): bigint {
  return [...balances.values()].reduce((total, each) => total + each, 0n);
}

/** What all accounts hold together, where it is known what each one held at first. */
function totalFrom(initial: Json): ((accountCount: number) => number) | null {
  return typeof initial === "number" ? (accountCount) => initial * accountCount : null;
}
