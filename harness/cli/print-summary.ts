import { existsSync } from "node:fs";
import { relative } from "node:path";
import type { VerdictDocument } from "../core/verdicts/verdict-document.ts";
import { renderTerminalSummary } from "../report/report.ts";
import type { RunData } from "../report/run-data.ts";
import type { RunFolder } from "../run/folder/run-folder.ts";
import { printStatus, printStyled } from "./output.ts";

/** Prints the human-readable verdict on stdout. */
export function printSummary(data: RunData, folder: RunFolder): void {
  const color = process.stdout.isTTY === true && !process.env.NO_COLOR;
  const width = process.stdout.columns ?? 100;
  const report = folder.file("report.html");
  const written = existsSync(report) ? { reportPath: relative(process.cwd(), report) } : {};
  printStyled(`${renderTerminalSummary(data, { color, width, ...written })}\n`);
}

/** Prints in one line why a run exits with 255, for example because its files could not be written. */
export function printProblems({ problems }: Pick<VerdictDocument, "problems">): void {
  if (problems.length === 0) return;
  const more = problems.length === 1 ? "" : ` (and ${problems.length - 1} more: see verdict.json)`;
  printStatus(`faultline: ${problems[0]}${more}`);
}
