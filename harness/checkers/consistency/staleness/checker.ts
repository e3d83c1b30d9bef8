import type { History } from "../../../core/history/history.ts";
import type { Json } from "../../../core/values/json.ts";
import { plural } from "../../../core/values/plural.ts";
import type { Checker } from "../../../core/verdicts/checker.ts";
import { provenRegisters } from "../../linearizability/register-rows.ts";
import { onSingleKeys } from "../../linearizability/scans.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { NO_READ } from "../register-history/columns.ts";
import { type Ambiguous, isAmbiguous } from "../register-history/register-history.ts";
import { registerHistoryOf } from "../register-history/register-history-of.ts";
import { resolvedRows } from "../register-history/resolve.ts";
import { quantiles } from "./quantiles.ts";
import { measureStaleness, msText, type Staleness } from "./staleness.ts";

export const STALENESS: NamedChecker = {
  name: "staleness",
  summary: "lower bounds on how stale register reads were, in versions and milliseconds",
  uses: ["initial"],
  onlyMeasures: () => true,
  create: ({ initial }) => staleness({ initial }),
};

export interface StalenessOptions {
  /** The initial value of every key. */
  readonly initial: Json;
  /** If true, a history that cannot be measured is valid instead of unknown. Default: false. */
  readonly isRemark?: boolean;
}

/** Reports how stale reads were ({@link measureStaleness}). Only the consistency models report violations. */
export function staleness({ initial, isRemark = false }: StalenessOptions): Checker {
  return {
    name: "staleness",
    async check(history) {
      const measured = measure(onSingleKeys(history, initial), initial);
      if ("ambiguous" in measured)
        return { valid: isRemark || "unknown", reason: `Not measured: ${measured.ambiguous}` };
      const { worst, ...figures } = measured;
      const examples = worst.map(({ message, ops }) => ({ message, ops }));
      return { valid: true, reason: sentence(figures), details: { ...figures, worst: examples } };
    },
  };
}

function measure(history: History, initial: Json): Staleness | Ambiguous {
  const { ambiguous, hasRival, isKept, source } = resolvedRows(history, initial);
  if (ambiguous !== null) return { ambiguous };
  if (hasRival.some((it, row) => it === 1 && isKept[row] === 1))
    return { ambiguous: "Reads of missing keys do not show which delete they saw." };
  if (!provenRegisters(history, initial).areAllProven) {
    const registers = registerHistoryOf(history, initial);
    return isAmbiguous(registers) ? registers : measureStaleness(registers);
  }
  // No read of a linearizable history is stale.
  let reads = 0;
  for (let row = 0; row < source.length; row++)
    if (isKept[row] === 1 && source[row] !== NO_READ) reads++;
  const zeros = quantiles(reads === 0 ? [] : [0]);
  return { reads, stale: 0, versions: zeros, ms: zeros, worst: [] };
}

function sentence({ ms, reads, stale, versions }: Omit<Staleness, "worst">): string {
  if (reads === 0) return "No read to measure.";
  if (stale === 0)
    return `${reads === 1 ? "No read" : `None of ${reads} reads`} is known to be stale.`;
  const late = `by up to ${versions?.max} versions (p95: ${versions?.p95}) and ${msText(ms?.max)} ms (p95: ${msText(ms?.p95)})`;
  return `${stale} of ${plural(reads, "read was", "reads were")} definitely stale, ${late}.`;
}
