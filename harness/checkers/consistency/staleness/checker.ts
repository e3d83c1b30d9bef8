import type { Json } from "../../../core/json.ts";
import type { Checker } from "../../checker.ts";
import type { NamedChecker } from "../../named-checker.ts";
import { isAmbiguous } from "../register-history/register-history.ts";
import { registerHistoryOf } from "../register-history/register-history-of.ts";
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
      const registers = registerHistoryOf(history, initial);
      if (isAmbiguous(registers))
        return { valid: isRemark || "unknown", reason: `Not measured: ${registers.ambiguous}` };
      const { worst, ...figures } = measureStaleness(registers);
      const examples = worst.map(({ message, ops }) => ({ message, ops }));
      return { valid: true, reason: sentence(figures), details: { ...figures, worst: examples } };
    },
  };
}

function sentence({ ms, reads, stale, versions }: Omit<Staleness, "worst">): string {
  if (reads === 0) return "No read to measure.";
  if (stale === 0) return `None of ${reads} reads is known to be stale.`;
  const late = `by up to ${versions?.max} versions (p95: ${versions?.p95}) and ${msText(ms?.max)} ms (p95: ${msText(ms?.p95)})`;
  return `${stale} of ${reads} reads were definitely stale, ${late}.`;
}
