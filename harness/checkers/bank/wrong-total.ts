import { canonicalJson } from "../../core/values/json.ts";
import { plural } from "../../core/values/plural.ts";
import type { DraftFinding } from "../../core/verdicts/render.ts";
import { joinText, opRef, type Text, text } from "../../core/verdicts/text.ts";
import { amountText } from "./amounts.ts";
import type { Read, Transfer } from "./operations.ts";
import type { ExpectedTotal } from "./totals.ts";

/** The maximum number of transfers that one finding lists. */
const MAX_NAMED = 6;

/** Explains a wrong total: the read, the difference, and the transfers that it may have partly observed. */
export function explainWrongTotal(
  read: Read,
  { expected, total }: { readonly expected: ExpectedTotal; readonly total: bigint },
  transfers: readonly Transfer[],
): Omit<DraftFinding, "anomaly"> {
  const difference = total - expected.amount;
  const size = difference < 0n ? -difference : difference;
  const possible = transfers.filter(
    ({ invokedAt, outcome }) => outcome !== "fail" && invokedAt < read.completedAt,
  );
  const concurrent = possible.filter(({ completedAt }) => completedAt > read.invokedAt);
  const fits = possible.filter(({ amount }) => amount === size);
  // List the most likely causes first: concurrent transfers, then the most recent ones.
  const named = [...new Set([...both(concurrent, fits), ...concurrent, ...[...fits].reverse()])];
  const sentences = [
    text`The read at ${opRef(read.invokedAt)} found a total of ${amountText(total)}, ${amountText(size)} ${difference < 0n ? "less" : "more"} than the ${amountText(expected.amount)} that ${expected.origin}: ${canonicalJson(read.value)}.`,
    `It may have observed the ${plural(possible.length, "transfer that was", "transfers that were")} invoked before it completed and did not fail; ${plural(concurrent.length, "of them was", "of them were")} concurrent with it.`,
    ...named
      .slice(0, MAX_NAMED)
      .map((transfer) => describe(transfer, difference, concurrent.includes(transfer))),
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
  isConcurrent: boolean,
): Text {
  const when = isConcurrent ? "concurrent with the read" : "before the read";
  const known = outcome === "ok" ? "" : ", of unknown outcome";
  const half =
    difference < 0n
      ? `debited from ${from} but not credited to ${to}`
      : `credited to ${to} but not debited from ${from}`;
  const what =
    amount === difference || amount === -difference
      ? ` Observing half of this transfer would explain the total: ${half}.`
      : "";
  return text`The transfer at ${opRef(invokedAt)}, ${when}: ${amountText(amount)} from ${from} to ${to}${known}.${what}`;
}
