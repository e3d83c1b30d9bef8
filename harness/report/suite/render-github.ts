import type { SuiteRunResult, TaskResult } from "../../core/suites/suite-run-result.ts";
import { oneLine } from "../../core/text/visible.ts";
import { plural } from "../../core/values/plural.ts";
import { code } from "../text/markdown.ts";
import { gridOf } from "./grid.ts";
import {
  anomalyText,
  countsText,
  hitText,
  outcomeLabel,
  type SuiteVerdict,
  suiteVerdictOf,
  verdictText,
} from "./labels.ts";

/** GitHub discards a summary larger than 1 MiB, and all steps of a workflow job share that limit. */
const MAX_SUMMARY_BYTES = 900 * 1024;
/** GitHub shows at most this many annotations of each kind per step. */
const MAX_ANNOTATIONS = 10;
const MESSAGE_CHARS = 500;
const EMOJI: Readonly<Record<SuiteVerdict, string>> = {
  PASS: "✅",
  FAIL: "❌",
  UNKNOWN: "❔",
  ERROR: "⚠️",
};

/**
 * Renders a suite run as Markdown for a GitHub job summary, failures first. Rows that do not fit are only counted.
 * @param roomBytes The space left in the summary.
 */
export function renderSuiteSummary(
  suiteRun: SuiteRunResult,
  roomBytes = MAX_SUMMARY_BYTES,
): string {
  const { objections, records } = suiteRun;
  const head = [
    `### ${EMOJI[suiteVerdictOf(suiteRun)]} ${verdictText(suiteRun)}: ${code(suiteRun.suite)}, run ${code(suiteRun.runName)}`,
    "",
    `${countsText(suiteRun)}.`,
    "",
    ...gridLines(suiteRun),
    ...objections.filter(({ cell }) => cell === null).map(({ message }) => `- ${code(message)}`),
    "",
    "| job | outcome | details |",
    "|---|---|---|",
  ];
  const open = records.filter(({ lastSeen }) => lastSeen.runName === suiteRun.runName);
  const tail = open.flatMap((record) => [
    `- ${code(record.fingerprint)} ${code(anomalyText(record.anomaly))}: first seen ${code(record.firstSeen.runName)}, ${hitText(record)}; reproduce: ${code(record.example.result.reproduce, 2_000)}`,
  ]);
  const rows = suiteRun.cells
    .toSorted((left, right) => weightOf(left) - weightOf(right))
    .map(
      (job) =>
        `| ${jobText(job.task.id)} | ${outcomeLabel(job)} | ${jobText(job.line?.reason ?? "")} |`,
    );
  return fitted([...head], rows, ["", ...tail], roomBytes);
}

function gridLines({ cells }: SuiteRunResult): readonly string[] {
  const grid = gridOf(cells);
  if (grid === null) return [];
  const row = (texts: readonly string[]) => `| ${texts.join(" | ")} |`;
  return [
    row(["", ...grid.columns.map(jobText)]),
    row(["---", ...grid.columns.map(() => "---")]),
    ...grid.rows.map((each) => row([jobText(each.name), ...each.cells])),
    "",
  ];
}

/** Returns workflow commands that annotate failures, worst first. Untrusted text cannot start a new line. */
export function annotations({ objections, suite }: SuiteRunResult): string {
  const lines = { error: 0, warning: 0 };
  return objections
    .map(({ cell, exitCode, message }) => {
      const kind = exitCode === 2 ? "warning" : "error";
      if (++lines[kind] > MAX_ANNOTATIONS) return "";
      const title = property(`${suite}: ${cell ?? "the suite"}`);
      return `::${kind} title=${title}::${data(oneLine(message, MESSAGE_CHARS))}\n`;
    })
    .join("");
}

function fitted(
  head: readonly string[],
  rows: readonly string[],
  tail: readonly string[],
  roomBytes: number,
): string {
  const bytes = (lines: readonly string[]) => Buffer.byteLength(lines.join("\n"));
  let used = bytes(head) + 200;
  const shown: string[] = [];
  for (const line of [...tail, ...rows]) {
    used += Buffer.byteLength(line) + 1;
    if (used > roomBytes) break;
    shown.push(line);
  }
  const shownTail = shown.slice(0, tail.length);
  const shownRows = shown.slice(tail.length);
  const left = rows.length - shownRows.length;
  const more =
    left === 0
      ? []
      : ["", `${plural(left, "more job is", "more jobs are")} listed in the artifacts.`];
  return `${[...head, ...shownRows, ...more, ...shownTail].join("\n")}\n`;
}

function weightOf({ line, standing }: TaskResult): number {
  if (line === null) return 4;
  if (line.outcome === "violation") return standing === "quarantined" ? 3 : 0;
  return ["infrastructure", "unknown"].includes(line.outcome) ? 1 : 5;
}

/** In a Markdown table, a pipe ends the cell even inside a code span. */
function jobText(text: string): string {
  return text === "" ? "" : code(text).replaceAll("|", "\\|");
}

function data(text: string): string {
  return text.replaceAll("%", "%25").replaceAll("\r", "%0D").replaceAll("\n", "%0A");
}

function property(text: string): string {
  return data(oneLine(text, MESSAGE_CHARS)).replaceAll(":", "%3A").replaceAll(",", "%2C");
}
