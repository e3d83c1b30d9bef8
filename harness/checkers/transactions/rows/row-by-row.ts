import type { Operation } from "../../../core/history/history.ts";
import { type Json, membersOf } from "../../../core/values/json.ts";
import type { Checker } from "../../../core/verdicts/checker.ts";
import { type DraftFinding, renderFinding } from "../../../core/verdicts/render.ts";
import { opRef, type Text, text } from "../../../core/verdicts/text.ts";
import { MOST_FINDINGS, namedReason, verdictOn } from "../../findings.ts";
import { TRANSACTION_ANOMALIES } from "../anomalies/meanings.ts";
import { partsOf } from "../independently.ts";
import { showJson, showObserved } from "../input/show.ts";
import { OK } from "../input/transaction-history.ts";
import { comparisonIn } from "./comparison.ts";
import { isChanging, Lifetimes, type Report, writeText } from "./lifetimes.ts";
import { type Observation, visitRows } from "./observations.ts";
import { Predicate } from "./predicate.ts";
import { RowHistory } from "./row-history.ts";
import type { RowTransaction } from "./table.ts";

/** A fresh read sees every write that was acknowledged or read before it started. */
interface RowGuarantees {
  readonly hasFreshReads: boolean;
  readonly hasFreshComparisons: boolean;
  /** Whether the final comparisons are fresh. */
  readonly isDurable: boolean;
  readonly hasDirtyReads: boolean;
}

/**
 * Checks each row of each read and comparison on its own, so it needs neither transactions nor atomic scans. The result is
 * unknown without a successful transaction and a successful comparison.
 */
export function rowByRow(guarantees: RowGuarantees): Checker {
  return {
    name: "rows",
    anomalies: {
      ...TRANSACTION_ANOMALIES,
      "resurrected-row": "A row was returned although it had been deleted before the read started.",
    },
    async check(history) {
      const drafts: DraftFinding[] = [];
      const counts: Record<string, number> = {};
      const uncompared: Json[] = [];
      let [committed, comparisons] = [0, 0];
      for (const part of partsOf(history) ?? [history]) {
        const key = part.operations[0]?.invoke.key;
        const table = new RowHistory(part);
        const finals = comparisonsOf(table).map(({ invoke }) => membersOf(invoke.value).final);
        comparisons += finals.length;
        if (table.isPreloaded && table.endsAt === Infinity && !finals.includes(true))
          uncompared.push(key ?? "the table");
        committed += table.transactions.filter(({ outcome }) => outcome === OK).length;
        checkTable(table, guarantees, (anomaly, spans, describe) => {
          counts[anomaly] = (counts[anomaly] ?? 0) + 1;
          if (counts[anomaly] > MOST_FINDINGS) return;
          const ops = [...new Set(spans.flatMap((it) => [it.invokedAt, it.completedAt]))].filter(
            Number.isFinite,
          );
          drafts.push({
            anomaly,
            message: describe(),
            ops: ops.sort((a, b) => a - b),
            ...(key !== undefined && { key }),
          });
        });
      }
      const findings = drafts.map((draft) => renderFinding(draft, history));
      const details = { counts, comparisons, committed, ...(committed === 0 && { isIdle: true }) };
      return verdictOn(
        findings,
        whyUnchecked(committed, comparisons, guarantees.isDurable ? uncompared : []),
        { details },
        namedReason(findings.slice(0, 1)),
      );
    },
  };
}

function whyUnchecked(
  committed: number,
  comparisons: number,
  uncompared: readonly Json[],
): string | null {
  if (committed === 0) return "No transaction is known to have committed.";
  if (uncompared.length > 0)
    return `No final comparison of ${uncompared.map(showJson).join(", ")} succeeded, so rows may have been lost.`;
  return comparisons === 0 ? "No comparison of a table with the history succeeded." : null;
}

function comparisonsOf({ endsAt, source }: RowHistory): readonly Operation[] {
  return source.operations.filter(
    ({ completion: end }) => end?.f === "compare" && end.type === "ok" && end.index < endsAt,
  );
}

function checkTable(history: RowHistory, guarantees: RowGuarantees, report: Report): void {
  const { table, transactions, wrongShapes } = history;
  const lifetimes = new Lifetimes(table, guarantees.hasDirtyReads, report);
  const observations = transactions.map((): Observation[] => []);
  const reportOn = (number: number, anomaly: string, problem: Text) => {
    const reader = transactions[number] as RowTransaction;
    report(anomaly, [reader], () => text`at ${opRef(reader.invokedAt)}, ${problem}`);
  };
  for (const { problem, transaction } of wrongShapes) reportOn(transaction, "wrong-shape", problem);
  visitRows(history, "recent", {
    read: (seen) => observations[seen.transaction]?.push(seen),
    anomaly: ({ explain, name, transactions: [reader = 0] }) =>
      reportOn(reader, name, String(explain(() => "a client")).slice(0, -1)),
  });
  const committed = [...transactions.entries()].filter(([, { outcome }]) => outcome === OK);
  for (const [number, transaction] of committed.sort(
    ([, a], [, b]) => a.completedAt - b.completedAt,
  )) {
    const { completedAt, invokedAt, steps } = transaction;
    const reader = {
      invokedAt,
      completedAt,
      name: "the operation",
      isFresh: guarantees.hasFreshReads,
    };
    for (const { observed, own, row } of observations[number] ?? []) {
      if (own !== undefined)
        reportOn(
          number,
          "internal",
          `a transaction ${showObserved(showJson(row.key), observed)}, which contradicts its own ${writeText(own)}`,
        );
      // A row can move from the part of a range that a scan has yet to read into the part that it has read.
      else if (
        !(observed instanceof Predicate) ||
        observed.from === observed.to ||
        !isChanging(row, reader)
      ) {
        const version = lifetimes.check(reader, row, observed);
        if (version !== null && reader.isFresh) lifetimes.saw(version, transaction);
      }
    }
    for (const step of steps) if ("row" in step && step.isFinal) lifetimes.saw(step, transaction);
  }
  for (const { completion, invoke } of comparisonsOf(history)) {
    const { duplicates, isFinal, usesIndex, values } = comparisonIn(completion ?? invoke, table);
    const name = `the ${isFinal ? "final " : ""}comparison ${usesIndex ? "through" : "without"} the index`;
    const isFresh = isFinal ? guarantees.isDurable : guarantees.hasFreshComparisons;
    const reader = {
      invokedAt: invoke.index,
      completedAt: (completion ?? invoke).index,
      name,
      isFresh,
    };
    for (const [row, value] of values)
      if (value !== null || !isChanging(row, reader)) lifetimes.check(reader, row, value);
    for (const row of duplicates)
      if (isFresh ? !isChanging(row, reader) : row.versions.length === 1)
        report(
          "duplicate-row",
          [reader],
          () => text`${name} at ${opRef(invoke.index)} returned row ${showJson(row.key)} twice`,
        );
  }
}
