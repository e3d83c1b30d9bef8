import { assertNever } from "../core/assert.ts";
import { lineOf } from "../core/history/op.ts";
import { clip } from "../core/text/visible.ts";
import type { CheckerResult } from "../core/verdicts/verdict.ts";
import {
  type AnomalyLabel,
  anomalyLabelText,
  transactionAnomalyIn,
} from "./facts/anomaly-label.ts";
import { commandsOf } from "./facts/commands.ts";
import { notTestedTexts } from "./facts/not-tested.ts";
import { type ReportFinding, reportFindingsOf } from "./facts/report-findings.ts";
import { skippedOperationTexts } from "./facts/skipped-operations.ts";
import type { RunData } from "./run-data.ts";
import { nameText } from "./text/operations.ts";
import { type Attributes, element, escapedXml } from "./text/xml.ts";

const TEXT_CHARS = 20_000;
const MAX_FINDINGS = 20;

/**
 * The verdict as JUnit XML, with one test case per checker. A violation is a failure named after its anomaly. An
 * unknown result is an error rather than a skip, because CI systems show skipped tests as green.
 */
export function renderJunit(data: RunData): string {
  const { verdict } = data;
  const results = testCases(data);
  const failures = results.filter(([, { valid }]) => valid === false).length;
  const errors = results.filter(([, { valid }]) => valid === "unknown").length;
  const totals: Attributes = [
    ["name", verdict.system],
    ["tests", String(results.length)],
    ["failures", String(failures)],
    ["errors", String(errors)],
    ["time", (verdict.durationMs / 1000).toFixed(3)],
  ];
  const findings = reportFindingsOf(data);
  const suite = element(
    "testsuite",
    // Jenkins' xUnit schema allows `skipped` here, but not on `testsuites`.
    [...totals, ["skipped", "0"], ["timestamp", verdict.startedAt]],
    [
      properties(data),
      ...results.map(([name, result]) => testCase(data, findings, name, result)),
      ...problemOutput(data),
    ],
  );
  return `<?xml version="1.0" encoding="UTF-8"?>\n${element("testsuites", totals, [suite])}\n`;
}

/** One case per checker. If no checker has the overall result, adds a `verdict` case so that CI shows it. */
function testCases({ verdict }: RunData): readonly (readonly [string, CheckerResult])[] {
  const checkers = Object.entries(verdict.checkers);
  const accounted = checkers.some(([, { valid }]) => valid === verdict.valid);
  if (accounted) return checkers;
  return [...checkers, ["verdict", { valid: verdict.valid, reason: verdict.reason }]];
}

function properties(data: RunData): string {
  const { verdict } = data;
  const { reproduce, check } = commandsOf(data);
  const facts: Attributes = [
    ["seed", String(verdict.seed)],
    ["reproduce", reproduce],
    ["check", check],
    ["workload", verdict.workload],
    ["driver", verdict.driver],
    ["bugs", verdict.bugs.join(",")],
    ["interrupted", String(verdict.interrupted)],
  ];
  const list = facts.map(([name, value]) =>
    element(
      "property",
      [
        ["name", name],
        ["value", value],
      ],
      [],
    ),
  );
  return element("properties", [], list);
}

function testCase(
  { verdict }: RunData,
  findings: readonly ReportFinding[],
  name: string,
  result: CheckerResult,
): string {
  const attributes: Attributes = [
    ["classname", `${verdict.system}.${verdict.workload}`],
    ["name", name],
    ["time", "0"],
  ];
  const anomaly = transactionAnomalyIn(findings.filter(({ checker }) => checker === name));
  return element("testcase", attributes, outcome(result, anomaly));
}

function outcome(
  { valid, reason, findings = [] }: CheckerResult,
  anomaly: AnomalyLabel | null,
): readonly string[] {
  const first = findings[0];
  const reasonText = reason ?? first?.message ?? "No reason given.";
  const message = anomaly === null ? reasonText : `${anomalyLabelText(anomaly)}: ${reasonText}`;
  switch (valid) {
    case true:
      return [];
    case false: {
      const text = findings
        .slice(0, MAX_FINDINGS)
        .map(
          (finding) =>
            `${finding.anomaly}${finding.key === undefined ? "" : ` on key ${nameText(finding.key)}`}\n${finding.message}\nhistory lines: ${(finding.lines ?? finding.ops.map((index) => lineOf({ index }))).slice(0, 100).join(", ")}`,
        );
      return [outcomeElement("failure", first?.anomaly ?? "invalid", message, text.join("\n\n"))];
    }
    case "unknown":
      return [outcomeElement("error", "unknown", message, "")];
    default:
      return assertNever(valid);
  }
}

function outcomeElement(name: string, type: string, message: string, text: string): string {
  const attributes: Attributes = [
    ["message", message],
    ["type", type],
  ];
  return element(name, attributes, [escapedXml(clip(text, TEXT_CHARS))]);
}

function problemOutput(data: RunData): readonly string[] {
  const { incidents, problems } = data.verdict;
  const lines = [
    ...notTestedTexts(data.verdict).map((text) => `not tested: ${text}`),
    ...skippedOperationTexts(data).map((text) => `not checked: ${text}`),
    ...problems.map((problem) => `harness: ${problem}`),
    ...incidents.map(({ node, kind, message }) => `${node}: ${kind}: ${message}`),
  ];
  if (lines.length === 0) return [];
  return [element("system-err", [], [escapedXml(clip(lines.join("\n"), TEXT_CHARS))])];
}
