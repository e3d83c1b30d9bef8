import { beforeFinalReads } from "../../core/history/final-phase.ts";
import { plural } from "../../core/values/plural.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { countOutcomes } from "./stats.ts";

/**
 * Checks that at least this fraction of operations succeeded (1 means all), like Maelstrom's `--availability`.
 * As in Maelstrom, an operation that was legitimately rejected does not count as a success.
 */
export function servedShare(least: number): Checker {
  return {
    name: "served-share",
    anomalies: { "too-few-served": "Fewer operations succeeded than required." },
    async check(complete) {
      const history = beforeFinalReads(complete);
      const { invoked, ok } = countOutcomes(history).total;
      if (invoked === 0) return { valid: "unknown", reason: "No operation was invoked." };
      const details = { least, share: ok / invoked };
      if (ok >= least * invoked) return { valid: true, details };
      const required = least === 1 ? "all of them" : `${100 * least}%`;
      const reason = `${ok} of ${plural(invoked, "operation")} succeeded, but ${required} must succeed.`;
      const { columns } = history;
      const missed = history.operationAt(columns.find((row) => columns.outcome(row) !== "ok"));
      const ops = [missed.invoke, missed.completion].flatMap((op) => op?.index ?? []);
      return {
        valid: false,
        reason,
        findings: [{ anomaly: "too-few-served", message: reason, ops }],
        details,
      };
    },
  };
}
