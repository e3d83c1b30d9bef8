import { showJson, showRead, showVersion } from "../input/show.ts";
import { APPEND, NO_WRITE, type TransactionHistory } from "../input/transaction-history.ts";
import { type ListOrders, listOf } from "../versions/list-orders.ts";
import type { PlainAnomaly } from "./anomaly.ts";

/** A list that shows an append without the previous append of the same transaction before it, or null. */
export function findReorderedAppends(
  history: TransactionHistory,
  { longestReads }: ListOrders,
): PlainAnomaly | null {
  const { firstOps, opKeys, opKinds, opTransactions, opVersions, versionWriters } = history;
  const isSeen = new Uint8Array(history.versionCount);
  for (const [keyId, read] of longestReads.entries())
    for (const version of read < 0 ? [] : listOf(history, read)) {
      isSeen[version] = 1;
      const append = versionWriters[version] as number;
      if (append === NO_WRITE) continue;
      const [reader, writer] = [opTransactions[read] as number, opTransactions[append] as number];
      for (let op = firstOps[writer] as number; op < append; op++) {
        const earlier = opVersions[op] as number;
        if (opKinds[op] !== APPEND || opKeys[op] !== keyId || isSeen[earlier] === 1) continue;
        const key = history.keys[keyId] ?? null;
        return {
          name: "incompatible-order",
          transactions: [reader, writer],
          key,
          explain: (name) =>
            `${name(reader)} read ${showJson(key)} as ${showRead(history, read)}, but ${name(writer)} appended ${showVersion(history, earlier)} before ${showVersion(history, version)}.`,
        };
      }
    }
  return null;
}
