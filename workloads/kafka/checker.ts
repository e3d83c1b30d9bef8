import type { Checker } from "../../harness/checkers/checker.ts";
import { namedReason, verdictOn } from "../../harness/checkers/findings.ts";
import type { NamedChecker } from "../../harness/checkers/named-checker.ts";
import { renderFinding } from "../../harness/core/render.ts";
import type { Finding } from "../../harness/core/verdict.ts";
import { findingsIn, LOG_ANOMALIES } from "./findings.ts";
import { jepsenLogHistories } from "./jepsen-history.ts";
import { hasJepsenShape } from "./jepsen-operations.ts";
import { type LogHistory, logHistories } from "./log-history.ts";
import { readCycles, TRANSACTION_LOG_ANOMALIES } from "./read-cycles.ts";

export const KAFKA: NamedChecker = {
  name: "kafka",
  summary: "each message of a log has one place, and polls miss none",
  create: () => logChecker(),
};

/**
 * Whether logs keep what Maelstrom's `kafka` asks of them (after Jepsen's checker of that name). An acknowledged message that no
 * poll had is lost where a poll went past it, or found nothing more when all had been quiet for long.
 */
export function logChecker(): Checker {
  return {
    name: "kafka",
    anomalies: { ...LOG_ANOMALIES, ...TRANSACTION_LOG_ANOMALIES },
    async check(history) {
      const logs = hasJepsenShape(history) ? jepsenLogHistories(history) : logHistories(history);
      const drafts = [...logs.flatMap(findingsIn), ...readCycles(logs)];
      const findings = ofEachKindFirst(drafts.map((draft) => renderFinding(draft, history)));
      const unseen = logs.reduce((sum, log) => sum + unseenCount(log), 0);
      const acknowledged = logs.reduce((sum, log) => sum + acknowledgedIn(log).length, 0);
      const counts = Object.fromEntries(
        [
          ...new Set([...Object.keys(LOG_ANOMALIES), ...findings.map(({ anomaly }) => anomaly)]),
        ].map((name) => [name, findings.filter(({ anomaly }) => anomaly === name).length]),
      );
      const details = { logs: logs.length, acknowledged, unseen, ...counts };
      return verdictOn(
        findings,
        doubtAbout(acknowledged, unseen),
        { details },
        namedReason(findings),
      );
    },
  };
}

function doubtAbout(acknowledged: number, unseen: number): string | null {
  if (acknowledged === 0) return "No message was acknowledged.";
  if (unseen === 0) return null;
  return `${unseen} of ${acknowledged} acknowledged messages were in no poll, and none has shown that they are lost.`;
}

/** One mistake may show a thousand times, and another one once. */
function ofEachKindFirst(findings: readonly Finding[]): readonly Finding[] {
  const kinds = new Set<string>();
  const isFirst = findings.map(({ anomaly }) => !kinds.has(anomaly) && kinds.add(anomaly) !== null);
  return [...findings.filter((_, at) => isFirst[at]), ...findings.filter((_, at) => !isFirst[at])];
}

function unseenCount(log: LogHistory): number {
  const seen = new Set(log.polls.flatMap(({ pairs }) => pairs.map(([, message]) => message)));
  return acknowledgedIn(log).filter(({ message }) => !seen.has(message)).length;
}

function acknowledgedIn({ sends }: LogHistory) {
  return sends.filter(({ outcome }) => outcome === "ok");
}
