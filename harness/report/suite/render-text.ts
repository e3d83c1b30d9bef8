import type { SuiteRunResult } from "../../core/suites/suite-run-result.ts";
import { oneLine, showHidden } from "../../core/text/visible.ts";
import { type Grid, gridOf } from "./grid.ts";
import { anomalyText, countsText, hitText, verdictText } from "./labels.ts";

const MAX_OBJECTIONS = 20;
const TEXT_CHARS = 200;
const COMMAND_CHARS = 2_000;

/** Renders a suite run for the terminal: the verdict and counts, then the problems, then the report paths. */
export function renderSuiteText(suiteRun: SuiteRunResult): string {
  const { cells, objections, records } = suiteRun;
  const lines = [
    `${verdictText(suiteRun)}  ${suiteRun.suite}, run ${suiteRun.runName}`,
    countsText(suiteRun),
  ];
  const grid = gridOf(cells);
  if (grid !== null) lines.push("", renderGridText(grid), "");
  for (const { line, task } of cells.filter((it) => it.task.why === "hunt"))
    lines.push(`  ${task.id}: ${line ? oneLine(line.result.reason, TEXT_CHARS) : "not run"}`);
  for (const { cell, message } of objections.slice(0, MAX_OBJECTIONS))
    lines.push(`  ${cell ?? "the suite"}: ${oneLine(message, TEXT_CHARS)}`);
  if (objections.length > MAX_OBJECTIONS)
    lines.push(`  ... and ${objections.length - MAX_OBJECTIONS} more`);
  for (const record of records.filter(({ lastSeen }) => lastSeen.runName === suiteRun.runName)) {
    const { anomaly, example, fingerprint, firstSeen } = record;
    lines.push(
      `  ${fingerprint} ${anomalyText(anomaly)}: first seen ${firstSeen.runName}, reproduced in ${hitText(record)}`,
      `    reproduce: ${oneLine(example.result.reproduce, COMMAND_CHARS)}`,
    );
    if (example.result.folder) lines.push(`    report: ${example.result.folder}/report.html`);
  }
  return `${showHidden(lines.join("\n"))}\n`;
}

/** Pads each column to the width of its longest entry. */
export function renderGridText({ columns, rows }: Grid): string {
  const lines = [["", ...columns], ...rows.map(({ cells, name }) => [name, ...cells])];
  const widths = ["", ...columns].map((_, at) =>
    Math.max(...lines.map((line) => (line[at] ?? "").length)),
  );
  return lines
    .map((line) => `  ${line.map((text, at) => text.padEnd(widths[at] ?? 0)).join("  ")}`.trimEnd())
    .join("\n");
}
