import type { Checker } from "../checker.ts";
import { countOutcomes } from "./stats.ts";

/**
 * Whether at least this share of all operations succeeded; 1: each of them (Maelstrom's `--availability`). What was refused for a
 * good reason counts as not served, as there.
 */
export function servedShare(least: number): Checker {
  return {
    name: "served-share",
    anomalies: { "too-few-served": "Fewer operations succeeded than were asked to." },
    async check(history) {
      const { invoked, ok } = countOutcomes(history).total;
      if (invoked === 0) return { valid: "unknown", reason: "No operation was invoked." };
      const details = { least, share: ok / invoked };
      if (ok >= least * invoked) return { valid: true, details };
      const asked = least === 1 ? "all of them" : `${100 * least}%`;
      const reason = `${ok} of ${invoked} operations succeeded, and ${asked} were to.`;
      const missed = history.operations.find(({ completion }) => completion?.type !== "ok");
      const ops = [missed?.invoke, missed?.completion].flatMap((op) => op?.index ?? []);
      return {
        valid: false,
        reason,
        findings: [{ anomaly: "too-few-served", message: reason, ops }],
        details,
      };
    },
  };
}
