import type { FaultWindow } from "../../core/faults/faults.ts";
import type { History } from "../../core/history/history.ts";
import { countOf, countText } from "../../core/text/numbers.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { dataBlock } from "./data-block.ts";
import { encodeTable, type RowRange } from "./encode-table.ts";
import { pageFacts } from "./facts-of.ts";

/** More operations slow the browser down. Those nearest the violation are kept. */
const MAX_OPERATIONS = 250_000;
/** Size limit of the operations block. It keeps a report, including the app and markup, under 4 MB. */
const MAX_CHARS = 3.5 * 1024 * 1024;
const VALUE_CHARS = [120, 32, 12] as const;

/** The data blocks that the browser app reads, placed at the end of a report. */
export function pageBlocks(
  data: RunData,
  findings: readonly ReportFinding[],
  windows: readonly FaultWindow[],
  openingNs?: readonly [from: number, to: number],
): string {
  const { history } = data;
  const { rows, notes } = around(history, findings);
  const { block, valueChars } = smallEnough(history, rows);
  if (valueChars < VALUE_CHARS[0])
    notes.push(`Values are truncated to ${valueChars} characters. See history.jsonl.`);
  const shownRowOf = (index: number): number | undefined => {
    const row = history.columns.rowOf(history.findLine(index));
    return row >= rows.from && row < rows.to ? row - rows.from : undefined;
  };
  const facts = pageFacts(data, findings, windows, shownRowOf, notes);
  return `${dataBlock("facts", JSON.stringify({ ...facts, openingNs }))}
${block}`;
}

/** If there are too many operations for a page, keeps those nearest the first counterexample. */
function around(
  history: History,
  findings: readonly ReportFinding[],
): { rows: RowRange; notes: string[] } {
  const { columns } = history;
  if (columns.count <= MAX_OPERATIONS) return { rows: { from: 0, to: columns.count }, notes: [] };
  const last = findings.find(({ operations }) => operations.length > 0)?.operations.at(-1);
  const middle = last ? columns.rowOf(history.findLine(last.invoke.index)) : 0;
  const from = Math.max(0, Math.min(middle - MAX_OPERATIONS / 2, columns.count - MAX_OPERATIONS));
  const cut = countOf(columns.count - MAX_OPERATIONS, "more operation");
  return {
    rows: { from, to: from + MAX_OPERATIONS },
    notes: [`Showing ${countText(MAX_OPERATIONS)} operations. See history.jsonl for ${cut}.`],
  };
}

function smallEnough(history: History, rows: RowRange): { block: string; valueChars: number } {
  let block = "";
  let last: number = VALUE_CHARS[0];
  for (const valueChars of VALUE_CHARS) {
    block = dataBlock("operations", encodeTable(history, { valueChars, rows }));
    last = valueChars;
    if (block.length <= MAX_CHARS) break;
  }
  return { block, valueChars: last };
}
