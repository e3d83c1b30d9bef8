import { UsageError } from "../../core/errors.ts";
import { canonicalJson, type Json } from "../../core/values/json.ts";
import { opRef, type Text, text } from "../../core/verdicts/text.ts";
import { amountOf, amountText } from "./amounts.ts";
import { type Balances, balancesIn, type Read, sumOf, type Transfer } from "./operations.ts";

/** What is known about the accounts before the first transfer, in millionths. */
export interface Opening {
  /** The balance of every account, or the balances by account. */
  readonly balances: bigint | Balances | null;
  readonly total: bigint | null;
}

/** The total that every read must find. */
export interface ExpectedTotal {
  readonly amount: bigint;
  /** Completes "the 100 that ...". */
  readonly origin: Text;
  /** The read that it was taken from. Null: it was given. */
  readonly read: Read | null;
}

/** @throws UsageError if `initial` has an unusable shape. */
export function openingOf(initial: Json, totalAmount?: number): Opening {
  const balances = initial === null ? null : (amountOf(initial) ?? balancesIn(initial));
  if (initial !== null && (balances === null || (typeof balances !== "bigint" && !balances.size)))
    throw new UsageError(`--initial ${canonicalJson(initial)}: these are not account balances`, {
      hint: `Give the balance of every account (10), a map ('{"0":100,"1":0}') or an array ('[100,0]').`,
    });
  return { balances, total: totalAmount === undefined ? null : amountOf(totalAmount) };
}

/**
 * Null if nothing was given and no read returned balances.
 * @throws UsageError if the initial balances do not add up to the given total.
 */
export function expectedTotal(
  { balances, total }: Opening,
  reads: readonly Read[],
  transfers: readonly Transfer[],
): ExpectedTotal | null {
  const given = (amount: bigint) => ({ amount, origin: "the accounts started with", read: null });
  if (balances === null) return total === null ? totalFromReads(reads, transfers) : given(total);
  const count = BigInt(accountCount(reads, transfers));
  const amount = typeof balances === "bigint" ? balances * count : sumOf(balances);
  if (total !== null && total !== amount)
    throw new UsageError(
      `The balances of --initial add up to ${amountText(amount)}, but --total-amount is ${amountText(total)}`,
      { hint: "Give only one of the two. A number in --initial is the balance of each account." },
    );
  return given(amount);
}

/** The usual size of a read, so that a read that misses an account has a wrong total. */
function accountCount(reads: readonly Read[], transfers: readonly Transfer[]): number {
  const counts = new Map<number, number>();
  for (const { balances } of reads)
    if (balances?.size) counts.set(balances.size, (counts.get(balances.size) ?? 0) + 1);
  const [usual] = [...counts].sort(([a, timesA], [b, timesB]) => timesB - timesA || b - a);
  const used = transfers.flatMap(({ from, outcome, to }) => (outcome === "ok" ? [from, to] : []));
  return Math.max(usual?.[0] ?? 0, new Set(used).size);
}

/**
 * Lost money stays lost, so an early read is more trustworthy than the majority. But a read that overlaps a transfer may have
 * seen half of it, so such a read counts only if another read confirms its total.
 */
function totalFromReads(
  reads: readonly Read[],
  transfers: readonly Transfer[],
): ExpectedTotal | null {
  const totals = reads
    .flatMap((read) => (read.balances?.size ? [{ read, amount: sumOf(read.balances) }] : []))
    .sort((a, b) => a.read.completedAt - b.read.completedAt);
  const counts = new Map<bigint, number>();
  for (const { amount } of totals) counts.set(amount, (counts.get(amount) ?? 0) + 1);
  const begunBefore = ({ completedAt }: Read) =>
    transfers.filter(({ invokedAt, outcome }) => outcome !== "fail" && invokedAt < completedAt);
  const isAlone = (read: Read) =>
    begunBefore(read).every(({ completedAt }) => completedAt < read.invokedAt);
  const trusted =
    totals.find(({ amount, read }) => counts.get(amount) !== 1 || isAlone(read)) ?? totals[0];
  if (trusted === undefined) return null;
  const origin =
    begunBefore(trusted.read).length === 0
      ? "the accounts held before the first transfer"
      : text`the read at ${opRef(trusted.read.invokedAt)} found`;
  return { ...trusted, origin };
}
