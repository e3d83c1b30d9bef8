import type { History } from "../../core/history/history.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import type { OutcomeCounts, VerdictDocument } from "../../core/verdicts/verdict-document.ts";
import type { NamedChecker } from "../named-checker.ts";
import { unsupportedKinds } from "./unsupported.ts";
import { usualError } from "./usual-error.ts";

export const STATS: NamedChecker = {
  name: "stats",
  summary: "each type of operation succeeded at least once",
  create: () => stats(),
};

export interface StatsOptions {
  /** If true, an operation type may have no successes. Used when other runs of a series will cover it. */
  readonly mayBeFruitless?: boolean;
}

/**
 * Counts operations by outcome. If no operation of some type succeeded, the result is unknown, unless the system
 * reports that type as unsupported and other types succeeded. Jepsen's `stats` reports invalid in this case, but an
 * untested operation is no evidence of a bug.
 */
export function stats(options: StatsOptions = {}): Checker {
  return {
    name: "stats",
    async check(history) {
      const { total, byF } = countOutcomes(history);
      const kindsOfOps = Object.entries(byF).map(([f, counts]) => [f, { ...counts }] as const);
      const details = { total: { ...total }, byF: Object.fromEntries(kindsOfOps) };
      if (total.invoked === 0)
        return { valid: "unknown", reason: "No operation was invoked.", details };
      const unsupported = unsupportedKinds(history);
      const neverOk = Object.entries(byF).filter(
        ([f, { ok }]) => ok === 0 && !(total.ok > 0 && unsupported.has(f)),
      );
      if (neverOk.length === 0 || options.mayBeFruitless === true) return { valid: true, details };
      const kinds = neverOk.map(([f, { invoked }]) => `'${f}' (${invoked} invoked)`).join(", ");
      const those = history.operationsWhere((row) => byF[history.columns.f(row)]?.ok === 0);
      const reason = `No operation of type ${kinds} succeeded.${usualError(those)}`;
      return { valid: "unknown", reason, details };
    },
  };
}

/** Counts client operations by outcome, in total and by `f`. Incomplete operations count only as `invoked`. */
export function countOutcomes(history: History): VerdictDocument["ops"] {
  return history.view(countIn);
}

type Counts = { -readonly [K in keyof OutcomeCounts]: OutcomeCounts[K] };

function countIn({ columns, lines }: History): VerdictDocument["ops"] {
  const total = noCounts();
  const byCode = lines.fNames.map(noCounts);
  const byF: [string, Counts][] = [];
  for (let row = 0; row < columns.count; row++) {
    const own = byCode[lines.fCode(columns.invoke(row))] as Counts;
    if (own.invoked === 0) byF.push([columns.f(row), own]);
    count(columns.outcome(row), total);
    count(columns.outcome(row), own);
  }
  return { total, byF: Object.fromEntries(byF) };
}

function noCounts(): Counts {
  return { invoked: 0, ok: 0, fail: 0, info: 0 };
}

function count(outcome: string, counts: Counts): void {
  counts.invoked++;
  if (outcome === "ok") counts.ok++;
  else if (outcome === "fail") counts.fail++;
  else if (outcome === "info") counts.info++;
}
