import { relative } from "node:path";
import type { History } from "../core/history.ts";
import type { Validity } from "../core/verdict.ts";
import type { VerdictDocument } from "../core/verdict-document.ts";
import type { RunData } from "../report/run-data.ts";
import { renderTerminalSummary } from "../report/terminal/terminal-summary.ts";
import type { RunFolder } from "../run/folder/run-folder.ts";

/** What came of a run. */
export interface RunResult {
  /** `"unknown"`: the run proves too little, and `reason` says why. */
  readonly valid: Validity;
  readonly reason: string;
  /** As `verdict.json` has it: what each checker found, counts of operations and faults. */
  readonly verdict: VerdictDocument;
  readonly history: History;
  /** Where all files of the run are. */
  readonly folder: string;
  /** The report, to be opened in a browser. */
  readonly report: string;
  /** What `faultline run` prints in the end: the verdict, its proof, and how it is seen again. */
  readonly summary: string;
}

const SUMMARY_WIDTH = 100;

export function resultOf(data: RunData, folder: RunFolder): RunResult {
  const { history, verdict } = data;
  const report = relative(process.cwd(), folder.file("report.html"));
  const looks = { color: false, width: SUMMARY_WIDTH, reportPath: report };
  const summary = renderTerminalSummary(data, looks);
  const { reason, valid } = verdict;
  return { valid, reason, verdict, history, folder: folder.path, report, summary };
}
