import { canonicalJson } from "../../harness/core/json.ts";
import type { DraftFinding } from "../../harness/core/render.ts";
import { joinText, opRef, type Text, text } from "../../harness/core/text.ts";
import { amountText } from "./amounts.ts";
import type { Read, Transfer } from "./deeds.ts";
import type { ExpectedTotal } from "./totals.ts";

/** So many transfers are named. */
const MAX_NAMED = 6;

/** Why a total is wrong: the read, by how much, and the transfers that it can have seen in part. */
export function proofOfTotal(
  read: Read,
  { expected, total }: { readonly expected: ExpectedTotal; readonly total: bigint },
  transfers: readonly Transfer[],
): Omit<DraftFinding, "anomaly"> {
  const difference = total - expected.amount;
  const size = difference < 0n ? -difference : difference;
  const possible = transfers.filter(
    ({ invokedAt, outcome }) => outcome !== "fail" && invokedAt < read.completedAt,
  );
  const beside = possible.filter(({ completedAt }) => completedAt > read.invokedAt);
  const fits = possible.filter(({ amount }) => amount === size);
  // Nearest first: the longer ago, the less likely.
  const named = [...new Set([...both(beside, fits), ...beside, ...[...fits].reverse()])];
  const sentences = [
    text`The read at ${opRef(read.invokedAt)} found ${amountText(total)} in all, ${amountText(size)} ${difference < 0n ? "less" : "more"} than the ${amountText(expected.amount)} that ${expected.origin}: ${canonicalJson(read.value)}.`,
    `It can have seen any of the ${possible.length} transfers that were asked for before it ended and did not fail; ${beside.length} of them ran beside it.`,
    ...named
      .slice(0, MAX_NAMED)
      .map((transfer) => describe(transfer, difference, beside.includes(transfer))),
  ];
  return {
    message: joinText(sentences, "\n"),
    ops: [...read.ops, ...named.slice(0, MAX_NAMED).map(({ invokedAt }) => invokedAt)].sort(
      (left, right) => left - right,
    ),
  };
}

function both(left: readonly Transfer[], right: readonly Transfer[]): readonly Transfer[] {
  return left.filter((each) => right.includes(each));
}

function describe(
  { amount, from, invokedAt, outcome, to }: Transfer,
  difference: bigint,
  isBeside: boolean,
): Text {
  const when = isBeside ? "beside it" : "before it";
  const known = outcome === "ok" ? "" : ", of unknown outcome";
  const half =
    difference < 0n
      ? `taken from ${from} and not given to ${to}`
      : `given to ${to} and not taken from ${from}`;
  const what =
    amount === difference || amount === -difference
      ? ` Seen by half, it explains the total: ${half}.`
      : "";
  return text`The transfer at ${opRef(invokedAt)}, ${when}: ${amountText(amount)} from ${from} to ${to}${known}.${what}`;
}
