import type { Json } from "../../../core/values/json.ts";
import { showJson, showReturned } from "../input/show.ts";
import { NO_WRITE, type TransactionHistory } from "../input/transaction-history.ts";
import { listOf } from "../versions/list-orders.ts";
import type { PlainAnomaly } from "./anomaly.ts";
import { laterWrites } from "./internal.ts";

/**
 * Groups of committed transactions that read the same version of a key and then all wrote to that key.
 * @param reads reads by committed transactions whose results are known.
 */
export function findLostUpdates(
  history: TransactionHistory,
  reads: readonly number[],
): readonly PlainAnomaly[] {
  const firstOf = new Int32Array(history.versionCount + history.keys.length).fill(NO_WRITE);
  /** By version, the reads that returned it. Holds only versions that were read more than once. */
  const groups = new Map<number, number[]>();
  for (const read of reads) {
    if (!isFirstOfKey(history, read) || laterWrites(history, read).length === 0) continue;
    const place = versionIndexOf(history, read);
    const first = firstOf[place] as number;
    const group = groups.get(place);
    if (first === NO_WRITE) firstOf[place] = read;
    else if (group === undefined) groups.set(place, [first, read]);
    else group.push(read);
  }
  return [...groups.values()].flatMap((group) =>
    identicalReads(history, group).map((same) => lostUpdate(history, same)),
  );
}

/** The index of the version that a read returned. Initial states are numbered after all versions. */
function versionIndexOf(
  { opKeys, opVersions, versionCount }: TransactionHistory,
  read: number,
): number {
  const version = opVersions[read] as number;
  return version < 0 ? versionCount + (opKeys[read] as number) : version;
}

/** Groups reads with the same last element by their whole list, and keeps the groups of two or more. */
function identicalReads(
  history: TransactionHistory,
  reads: readonly number[],
): readonly (readonly number[])[] {
  const byList = new Map<string, number[]>();
  for (const read of reads) {
    const list = listOf(history, read).join();
    byList.set(list, [...(byList.get(list) ?? []), read]);
  }
  return [...byList.values()].filter(({ length }) => length > 1);
}

function lostUpdate(history: TransactionHistory, reads: readonly number[]): PlainAnomaly {
  const [first = 0] = reads;
  const transactions = reads.map((read) => history.opTransactions[read] as number);
  const key = history.keys[history.opKeys[first] as number] as Json;
  const action =
    history.kind === "list-append"
      ? "appended to it: none of them saw another's append"
      : "wrote to it: none of them saw another's write";
  return {
    name: "lost-update",
    transactions,
    key,
    explain: (name) =>
      `${transactions.map(name).join(" and ")} all read ${showJson(key)} as ${showReturned(history, first)} and then ${action}.`,
  };
}

function isFirstOfKey(
  { firstOps, opKeys, opTransactions }: TransactionHistory,
  read: number,
): boolean {
  const first = firstOps[opTransactions[read] as number] as number;
  for (let op = first; op < read; op++) if (opKeys[op] === opKeys[read]) return false;
  return true;
}
