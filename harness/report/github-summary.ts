import { displayFaultName } from "../core/faults/fault-types.ts";
import { positionText } from "../core/history/op.ts";
import { countOf, shareText } from "../core/text/numbers.ts";
import { UNKNOWN_CAUSE_TEXTS } from "../core/verdicts/unknown-cause.ts";
import { anomalyLabelOf, anomalyLabelText, transactionAnomalyIn } from "./facts/anomaly-label.ts";
import { indeterminateCount, okShareText } from "./facts/availability-stats.ts";
import { commandsOf } from "./facts/commands.ts";
import { headlineOf, nonValidResults } from "./facts/headline.ts";
import { briefNotTestedTexts } from "./facts/not-tested.ts";
import { type ReportFinding, reportFindingsOf } from "./facts/report-findings.ts";
import { skippedOperationTexts } from "./facts/skipped-operations.ts";
import type { RunData } from "./run-data.ts";
import { code } from "./text/markdown.ts";
import { callText, resultText, whereText } from "./text/operations.ts";

const MAX_OBJECTIONS = 3;
const MAX_NOT_TESTED = 3;
const MAX_OPERATIONS = 4;
const MAX_FAULTS = 6;
const EMOJI = { valid: "✅", invalid: "❌", unknown: "❔" } as const;

/**
 * Markdown for a GitHub Actions job summary, under 20 lines. Run data goes in code spans, which disable Markdown,
 * mentions and links. No line starts with the `::` of a workflow command.
 */
export function renderGithubSummary(data: RunData): string {
  const { verdict } = data;
  const { tone, word } = headlineOf(verdict.valid);
  const interrupted = verdict.interrupted ? " (interrupted)" : "";
  const subject = `${code(verdict.system)} / ${code(verdict.workload)} on ${code(verdict.driver)}, seed ${verdict.seed}`;
  const findings = reportFindingsOf(data);
  const anomaly = transactionAnomalyIn(findings);
  const lines = [
    `### ${EMOJI[tone]} ${word}${interrupted}: ${subject}`,
    "",
    ...(anomaly === null ? [] : [`**${anomalyLabelText(anomaly)}**`, ""]),
    ...(verdict.unknownBecause ? [`**${UNKNOWN_CAUSE_TEXTS[verdict.unknownBecause]}**`, ""] : []),
    code(verdict.reason, 1_000),
    "",
    ...briefNotTestedTexts(verdict)
      .slice(0, MAX_NOT_TESTED)
      .map((text) => `- not tested: ${code(text, 400)}`),
    ...objectionLines(data),
    ...skippedOperationTexts(data).map((text) => `- not checked: ${code(text)}`),
    ...counterexampleLines(findings),
    coverageLine(data),
    `- reproduce: ${code(commandsOf(data).reproduce, 2_000)}`,
  ];
  return `${lines.join("\n")}\n`;
}

function objectionLines({ verdict }: RunData): readonly string[] {
  return nonValidResults(verdict)
    .filter(({ reason }) => reason !== verdict.reason)
    .slice(0, MAX_OBJECTIONS)
    .map(
      ({ checker, valid, reason }) =>
        `- ${headlineOf(valid).word} by ${code(checker)}: ${code(reason)}`,
    );
}

function counterexampleLines(findings: readonly ReportFinding[]): readonly string[] {
  const finding = findings.find(({ valid }) => valid === false);
  if (!finding) return [];
  const operations = finding.operations.slice(0, MAX_OPERATIONS).map((operation) => {
    const text = `${positionText(operation.invoke)}: ${whereText(operation)} ${callText(operation.invoke, 60)} → ${resultText(operation, 60)}`;
    return `  - ${code(text)}`;
  });
  const conclusion = finding.steps.at(-1) ?? "";
  const context = finding.faultContext === null ? [] : [`  - ${code(finding.faultContext)}`];
  const anomalyName = anomalyLabelText(anomalyLabelOf(finding));
  return [`- ${code(anomalyName)}: ${code(conclusion)}`, ...operations, ...context];
}

function coverageLine({ verdict }: RunData): string {
  const { invoked } = verdict.ops.total;
  const indeterminate = indeterminateCount(verdict.ops.total);
  const all = Object.entries(verdict.nemesis);
  const shown = all
    .slice(0, MAX_FAULTS)
    .map(
      ([fault, { planned, verified }]) =>
        `${code(displayFaultName(fault))} ${verified} of ${planned} verified`,
    );
  const more = all.length > shown.length ? [`${all.length - shown.length} more`] : [];
  const faults = all.length === 0 ? "no faults" : [...shown, ...more].join(", ");
  return `- ${countOf(invoked, "operation")}, ${okShareText(verdict)} ok, ${shareText(indeterminate, invoked)} indeterminate; ${faults}`;
}
