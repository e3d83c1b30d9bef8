import { countBelow } from "../../../core/values/binary-search.ts";
import { JsonNumbers } from "../../../core/values/json-numbers.ts";
import type { PlainAnomaly } from "../anomalies/anomaly.ts";
import { IntList } from "../input/int-list.ts";
import { showJson, showObserved } from "../input/show.ts";
import {
  NIL,
  READ,
  type TransactionHistory,
  UNKNOWN,
  WRITE,
} from "../input/transaction-history.ts";
import { type Observation, type Omissions, visitRows } from "./observations.ts";
import { fits, Lookup, type Observed, Predicate } from "./predicate.ts";
import type { RowHistory } from "./row-history.ts";
import { isInstalled, type RowTransaction, type RowVersion } from "./table.ts";

/**
 * Which lookups of writes count as reads. In some databases, a write looks at the latest version of its row, and not at the one in
 * its snapshot.
 * - `all`: sound if a transaction takes effect at one instant, or if a read may see any earlier version.
 * - `written`: also those of the writes that changed their row. Under snapshot isolation, they replace the version in the snapshot.
 * - `certain`: only those that are wrong in any order, and those that missed a row before its first insert, as the snapshot does.
 */
export type Lookups = "all" | "written" | "certain";

/**
 * Translates a history on rows for the algorithms on registers. A delete writes a version of its own. A predicate read reads
 * each row that it returned, and each row that it omitted although some version matches (Adya's version set). A read that
 * fits several versions stays *open*: it gives the anomaly search no edge, and the complete check tries the possibilities.
 * @param mayMissPreload whether a read may be older than the preload, so that an absent preloaded row proves nothing.
 */
export function asRegisters(
  history: RowHistory,
  omissions: Omissions,
  lookups: Lookups,
  mayMissPreload = false,
): TransactionHistory {
  const { source, table, transactions, wrongShapes } = history;
  const [kinds, owners, keys, versions] = [
    new IntList(),
    new IntList(),
    new IntList(),
    new IntList(),
  ];
  const versionWriters = new Int32Array(table.writes.length);
  const observed: Observed[] = [];
  const anomalies: PlainAnomaly[] = [];
  const add = (
    kind: number,
    transaction: number,
    key: number,
    version: number,
    value: Observed,
  ) => {
    kinds.push(kind);
    owners.push(transaction);
    keys.push(key);
    versions.push(version);
    observed.push(value);
  };
  visitRows(history, omissions, {
    anomaly: (anomaly) => anomalies.push(anomaly),
    write({ number, row, value }, transaction) {
      versionWriters[number] = kinds.length;
      add(WRITE, transaction, row.number, number, value);
    },
    read(seen) {
      const { row, transaction } = seen;
      if (mayMissPreload && mayPrecedePreload(history, seen, lookups)) return;
      const version = versionSeenBy(history, seen);
      if (version === undefined) anomalies.push(impossibleRead(seen));
      else if (row.versions.length > 1 && countsAsRead(history, seen, version, lookups))
        add(READ, transaction, row.number, version, seen.observed);
    },
  });
  const opTransactions = owners.toArray();
  const noLists = new Int32Array(kinds.length).fill(-1);
  return {
    kind: "rw-register",
    source,
    ...transactionColumns(transactions),
    firstOps: new Int32Array(transactions.length + 1).map((_, at) =>
      countBelow(opTransactions, at),
    ),
    opKinds: new Uint8Array(kinds.toArray()),
    opTransactions,
    opKeys: keys.toArray(),
    opVersions: versions.toArray(),
    listStarts: noLists,
    listLengths: noLists,
    elements: new Int32Array(),
    keys: table.rows.map(({ key }) => key),
    versionCount: table.writes.length,
    versionKeys: new Int32Array(table.writes.map(({ row }) => row.number)),
    versionValues: table.writes.map(({ value }) => value),
    versionWriters,
    duplicateWrites: [],
    wrongShapes,
    setAside: history.skipped.all,
    rows: {
      observed,
      anomalies,
      initialValues: table.rows.map((row) => row.versions[0].value),
      operations: transactions.map(({ operation }) => operation),
    },
  };
}

/** Whether a preloaded row was absent, and nothing shows that the transaction is newer than the preload of that row. */
function mayPrecedePreload(
  { transactions }: RowHistory,
  { observed, own, row, transaction, wasReturned }: Observation,
  lookups: Lookups,
): boolean {
  if (own || row.versions[0].value === null || !fits(observed, null)) return false;
  if (observed instanceof Lookup) return !wasReturned;
  const isFound = (step: RowTransaction["steps"][number]) =>
    "row" in step && step.row === row && step.lookup?.isFound;
  return (
    observed !== null || lookups === "certain" || !transactions[transaction]?.steps.some(isFound)
  );
}

function countsAsRead(
  { table }: RowHistory,
  { observed, own }: Observation,
  version: number,
  lookups: Lookups,
): boolean {
  if (!(observed instanceof Lookup) || lookups === "all" || own !== undefined) return true;
  if (observed.isWritten ? lookups === "written" : version === NIL) return true;
  const written = table.writes[version];
  return written !== undefined && !isInstalled(written);
}

function transactionColumns(transactions: readonly RowTransaction[]) {
  const processes = new JsonNumbers();
  return {
    transactionCount: transactions.length,
    outcomes: new Uint8Array(transactions.map(({ outcome }) => outcome)),
    processes: new Int32Array(
      transactions.map(({ operation }) => processes.numberOf(operation.invoke.process)),
    ),
    processNames: processes.values as TransactionHistory["processNames"],
    invokedAt: new Float64Array(transactions.map(({ invokedAt }) => invokedAt)),
    completedAt: new Float64Array(transactions.map(({ completedAt }) => completedAt)),
  };
}

/** `UNKNOWN` if the read is open. If it may not see any version that fits, one that it must not see. Undefined if none fits. */
function versionSeenBy(
  history: RowHistory,
  { observed, own, row, transaction }: Observation,
): number | undefined {
  const reader = history.transactions[transaction] as RowTransaction;
  let possible: RowVersion | undefined;
  let forbidden: RowVersion | undefined;
  for (const version of history.table.candidates(row, observed)) {
    if (!fits(observed, version.value)) continue;
    if (observed instanceof Lookup && version.writer === reader && own === undefined) continue;
    const isUnborn = possible?.writer === null && possible.value === null;
    if (!isInstalled(version) || version.writer === reader) forbidden ??= version;
    else if (possible === undefined) possible = version;
    else if (own === undefined && !(isUnborn && isRemovedLater(history, version, reader)))
      return UNKNOWN;
  }
  return (possible ?? forbidden)?.number;
}

/** Whether a version was sent after a read had completed, and can only follow the insert of another transaction. */
function isRemovedLater(
  { isPreloaded, source }: RowHistory,
  { row, writer }: RowVersion,
  reader: RowTransaction,
): boolean {
  if (!isPreloaded || !source.facts.hasRealTime || writer === null) return false;
  return (
    writer.invokedAt > reader.completedAt &&
    !writer.steps.some((step) => step.f === "insert" && step.row === row)
  );
}

function impossibleRead({ observed, row: { key }, transaction }: Observation): PlainAnomaly {
  const [name, problem] =
    observed instanceof Predicate && !(observed instanceof Lookup)
      ? (["predicate-read-miss", "although every version of that row matches"] as const)
      : fits(observed, null)
        ? (["missing-row", "although the row exists and no transaction deleted it"] as const)
        : observed instanceof Lookup
          ? (["garbage-read", "although no other transaction created that row"] as const)
          : (["garbage-read", "which no transaction wrote"] as const);
  return {
    name,
    transactions: [transaction],
    key,
    explain: (nameOf) =>
      `${nameOf(transaction)} ${showObserved(showJson(key), observed)}, ${problem}.`,
  };
}
