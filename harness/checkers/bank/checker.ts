import type { History, Operation } from "../../core/history/history.ts";
import { wrongLine } from "../../core/history/wrong-line.ts";
import { canonicalJson } from "../../core/values/json.ts";
import { START_BALANCE } from "../../core/verdicts/accounts.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { type ClaimedModel, transactionModelsIn } from "../../core/verdicts/consistency.ts";
import { type DraftFinding, renderFinding } from "../../core/verdicts/render.ts";
import { opRef, text } from "../../core/verdicts/text.ts";
import type { NamedChecker } from "../named-checker.ts";
import { TRANSACTION_ANOMALIES } from "../transactions/anomalies/meanings.ts";
import { modelsBrokenBy } from "../transactions/models.ts";
import { amountText } from "./amounts.ts";
import {
  entriesOf,
  othersIn,
  type Read,
  readsOf,
  sumOf,
  type Transfer,
  transfersOf,
} from "./operations.ts";
import { type ExpectedTotal, expectedTotal, type Opening, openingOf } from "./totals.ts";
import { explainWrongTotal } from "./wrong-total.ts";

export const BANK: NamedChecker = {
  name: "bank",
  summary: "transfers between accounts: every read finds the same total, and none is overdrawn",
  uses: ["consistencyModels", "initial", "allowNegativeBalances", "totalAmount"],
  create({ allowNegativeBalances = false, consistencyModels, initial, totalAmount }) {
    const opening = openingOf(initial, totalAmount);
    const checker = bankChecker(consistencyModels, {
      opening,
      allowNegativeBalances,
      needsTransfer: true,
    });
    return {
      ...checker,
      async check(history, budget) {
        refuseUnknownReads(history);
        return checker.check(history, budget);
      },
    };
  },
};

export interface BankRules {
  readonly opening: Opening;
  readonly allowNegativeBalances: boolean;
  /** Whether a history in which no read tested a transfer is unknown. Default: false; a run checks its own progress. */
  readonly needsTransfer?: boolean;
}

const WORKLOAD_RULES: BankRules = {
  opening: openingOf(START_BALANCE),
  allowNegativeBalances: false,
};

/** The number of findings that are explained. All are counted. */
const MAX_EXPLAINED = 8;

/** A model preserves the total only if it forbids both reading half a transfer and losing an update. */
const KEEPS_TOTALS_ONLY_WITHOUT = ["G-single", "lost-update"] as const;

/**
 * Every read must find the initial total and no negative balance (Jepsen's `bank`). A violation makes the history
 * invalid if a claimed model preserves totals. Default model: strict-serializable. The result is unknown if no read
 * succeeded. Each key is a separate bank.
 */
export function bankChecker(
  claimed: readonly ClaimedModel[] | null,
  rules: BankRules = WORKLOAD_RULES,
): Checker {
  const models = transactionModelsIn(claimed) ?? ["strict-serializable"];
  const totalPreserving = models.filter(keepsTotals);
  return {
    name: "bank",
    anomalies: {
      ...TRANSACTION_ANOMALIES,
      "negative-balance": "An account was overdrawn.",
      "unexpected-account": "A read found money in an account that cannot have received any.",
    },
    async check(history: History) {
      const banks = [...history.byKey().values()].map((each) => bankOf(each, rules.opening));
      const skipped = othersIn(history);
      const wrong = banks.flatMap((bank) =>
        bank.reads.flatMap((read) => violationsIn(read, bank, rules)),
      );
      const anomalies: Record<string, number> = {};
      for (const { anomaly } of wrong) anomalies[anomaly] = (anomalies[anomaly] ?? 0) + 1;
      const findings = wrong
        .slice(0, MAX_EXPLAINED)
        .map(({ anomaly, explain }) => renderFinding({ anomaly, ...explain() }, history));
      const rest = {
        ...(findings.length > 0 && { findings }),
        ...(skipped.length > 0 && { setAside: skipped }),
        details: { anomalies, ...statisticsOf(banks) },
      };
      if (wrong.length > 0 && totalPreserving.length > 0) {
        const reason = `${totalPreserving.join(", ")} cannot hold. Found: ${Object.keys(anomalies).join(", ")}.`;
        return { valid: false, reason, ...rest };
      }
      const untestedReasons = banks.map((bank) => whyUntested(bank, rules));
      if (untestedReasons.includes(null)) return { valid: true, ...rest };
      const details = { ...rest.details, ...(rest.details.transfers === 0 && { isIdle: true }) };
      return { valid: "unknown", reason: untestedReasons[0] ?? NO_READ, ...rest, details };
    },
  };
}

const NO_READ = "No read of the accounts is known to have succeeded.";

interface Bank {
  readonly reads: readonly Read[];
  readonly transfers: readonly Transfer[];
  readonly expected: ExpectedTotal | null;
  /** Every account that can hold money. Null if the initial balances do not list the accounts. */
  readonly accounts: ReadonlySet<string> | null;
}

function bankOf(operations: readonly Operation[], opening: Opening): Bank {
  const reads = readsOf(operations);
  const transfers = transfersOf(operations);
  const { balances } = opening;
  const accounts =
    balances === null || typeof balances === "bigint"
      ? null
      : new Set([...balances.keys(), ...transfers.flatMap(({ from, to }) => [from, to])]);
  const expected = reads.length === 0 ? null : expectedTotal(opening, reads, transfers);
  return { reads, transfers, expected, accounts };
}

function whyUntested({ expected, reads, transfers }: Bank, rules: BankRules): string | null {
  if (reads.length === 0) return NO_READ;
  if (!rules.needsTransfer) return null;
  const first = transfers.find(({ outcome }) => outcome === "ok");
  if (first === undefined) return "No transfer is known to have succeeded, so nothing was tested.";
  if (reads.every(({ completedAt }) => completedAt < first.invokedAt))
    return "Every read ended before the first successful transfer, so nothing was tested.";
  if (expected === null || reads.every((read) => read === expected.read))
    return "There is no total to compare the reads with. Give --initial or --total-amount.";
  return null;
}

/** In a file from another tool, reads that all have an unknown shape are a problem of the format, not of the system. */
function refuseUnknownReads(history: History): void {
  const reads = readsOf(history.operations);
  const [first] = reads;
  const isUsable = ({ balances, value }: Read) =>
    balances !== null || entriesOf(value)?.some(([, balance]) => balance === null);
  if (first === undefined || reads.some(isUsable)) return;
  throw wrongLine(
    history.positionOf(first.completedAt),
    `cannot read account balances from ${canonicalJson(first.value).slice(0, 100)}`,
    'A read returns a map ({"0":7,"1":13}), an array ([7,13]) or pairs ([[0,7],[1,13]]).',
  );
}

function keepsTotals(model: ClaimedModel): boolean {
  return KEEPS_TOTALS_ONLY_WITHOUT.every((anomaly) =>
    [...modelsBrokenBy([anomaly])].some((ruledOut) => ruledOut === model),
  );
}

/** Explaining a wrong total scans all transfers, so only the findings that are shown get an explanation. */
interface Violation {
  readonly anomaly: string;
  explain(): Omit<DraftFinding, "anomaly">;
}

function violationsIn(read: Read, bank: Bank, rules: BankRules): readonly Violation[] {
  const { balances, invokedAt, ops } = read;
  const violation = (anomaly: string, what: string, key?: string): Violation => ({
    anomaly,
    explain: () => ({
      message: text`The read at ${opRef(invokedAt)} ${what}.`,
      ops,
      ...(key !== undefined && { key }),
    }),
  });
  if (balances === null) {
    const what = `returned ${canonicalJson(read.value)}, which is not a list of balances`;
    return [violation("garbage-read", what)];
  }
  const { accounts, expected, transfers } = bank;
  const found: Violation[] = [];
  const total = sumOf(balances);
  if (expected !== null && total !== expected.amount)
    found.push({
      anomaly: "wrong-total",
      explain: () => explainWrongTotal(read, { total, expected }, transfers),
    });
  for (const [account, balance] of balances) {
    const what = (why: string) => `found ${amountText(balance)} in account ${account}${why}`;
    if (balance < 0n && !rules.allowNegativeBalances)
      found.push(violation("negative-balance", what(": a transfer overdrew it"), account));
    if (balance !== 0n && accounts?.has(account) === false) {
      const why = ", which has no initial balance and is part of no transfer";
      found.push(violation("unexpected-account", what(why), account));
    }
  }
  return found;
}

function statisticsOf(banks: readonly Bank[]) {
  const reads = banks.flatMap((bank) => bank.reads);
  const totals = reads.flatMap(({ balances }) =>
    balances === null ? [] : [Number(amountText(sumOf(balances)))],
  );
  const low = totals.reduce((least, each) => Math.min(least, each), Number.POSITIVE_INFINITY);
  const high = totals.reduce((most, each) => Math.max(most, each), Number.NEGATIVE_INFINITY);
  const transfers = banks.flatMap((bank) => bank.transfers);
  return {
    reads: reads.length,
    transfers: transfers.filter(({ outcome }) => outcome === "ok").length,
    ...(totals.length > 0 && { lowestTotal: low, highestTotal: high }),
  };
}
