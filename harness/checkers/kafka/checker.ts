import { plural } from "../../core/values/plural.ts";
import type { Checker } from "../../core/verdicts/checker.ts";
import { type DraftFinding, renderFinding } from "../../core/verdicts/render.ts";
import { MOST_FINDINGS, namedReason, verdictOn, withLostWrites } from "../findings.ts";
import type { NamedChecker } from "../named-checker.ts";
import { findingsIn, LOG_ANOMALIES } from "./findings.ts";
import { jepsenLogHistories } from "./jepsen-history.ts";
import { hasJepsenShape } from "./jepsen-operations.ts";
import { type LogHistory, logHistories } from "./log-history.ts";
import { readCycles, TRANSACTION_LOG_ANOMALIES } from "./read-cycles.ts";
import { unseenMessages } from "./unseen-messages.ts";

export const KAFKA: NamedChecker = {
  name: "kafka",
  summary: "each message of a log has one offset, and polls skip no message",
  create: () => logChecker(),
};

/**
 * Checks the guarantees of Maelstrom's `kafka` workload (based on Jepsen's checker). An acknowledged message that no
 * poll returned is lost if a poll skipped it, or found nothing more after the settling period.
 */
export function logChecker(): Checker {
  return {
    name: "kafka",
    anomalies: { ...LOG_ANOMALIES, ...TRANSACTION_LOG_ANOMALIES },
    async check(history) {
      const logs = hasJepsenShape(history) ? jepsenLogHistories(history) : logHistories(history);
      const drafts = [...logs.flatMap(findingsIn), ...readCycles(logs)];
      // The others are only counted.
      const findings = ofEachKindFirst(drafts).map((draft, at) =>
        renderFinding(at < MOST_FINDINGS ? draft : { ...draft, message: "" }, history),
      );
      const unseen = logs.reduce((sum, log) => sum + unseenMessages(log).length, 0);
      const acknowledged = logs.reduce((sum, log) => sum + acknowledgedCount(log), 0);
      const counts = Object.fromEntries(
        [
          ...new Set([...Object.keys(LOG_ANOMALIES), ...findings.map(({ anomaly }) => anomaly)]),
        ].map((name) => [name, findings.filter(({ anomaly }) => anomaly === name).length]),
      );
      const details = { logs: logs.length, acknowledged, unseen, ...counts };
      const result = verdictOn(
        findings,
        whyInconclusive(logs, acknowledged, unseen),
        { details },
        namedReason(findings),
      );
      return withLostWrites(result, { lost: counts["lost-write"] ?? 0, acknowledged });
    },
  };
}

function whyInconclusive(
  logs: readonly LogHistory[],
  acknowledged: number,
  unseen: number,
): string | null {
  if (acknowledged === 0) return "No message was acknowledged.";
  if (unseen === 0) return null;
  const hint = logs.some(({ hasUnknownPolls }) => hasUnknownPolls)
    ? " Some successful polls have no result. For a Maelstrom test, check its whole folder, whose history.txt has the results."
    : "";
  return `No poll returned ${unseen} of the ${plural(acknowledged, "acknowledged message")}, but no poll proves that they are lost.${hint}`;
}

/** Puts the first finding of each anomaly first, so that a frequent anomaly does not hide a rare one. */
function ofEachKindFirst(findings: readonly DraftFinding[]): readonly DraftFinding[] {
  const kinds = new Set<string>();
  const isFirst = findings.map(({ anomaly }) => !kinds.has(anomaly) && kinds.add(anomaly) !== null);
  return [...findings.filter((_, at) => isFirst[at]), ...findings.filter((_, at) => !isFirst[at])];
}

/** The missing messages of a partly visible transaction count as acknowledged. */
function acknowledgedCount(log: LogHistory): number {
  const acknowledged = log.sends.filter(({ outcome }) => outcome === "ok");
  return new Set([...acknowledged, ...unseenMessages(log)]).size;
}
