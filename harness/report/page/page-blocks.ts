import type { FaultWindow } from "../../core/faults.ts";
import type { Operation } from "../../core/history.ts";
import type { ReportFinding } from "../facts/report-findings.ts";
import type { RunData } from "../run-data.ts";
import { countOf, countText } from "../text/numbers.ts";
import { dataBlock } from "./data-block.ts";
import { encodeTable } from "./encode-table.ts";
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
): string {
  const all = data.history.operations;
  const { operations, notes } = around(all, findings);
  const { block, valueChars } = smallEnough(operations);
  if (valueChars < VALUE_CHARS[0])
    notes.push(`Values are truncated to ${valueChars} characters. See history.jsonl.`);
  const rows = new Map(operations.map(({ invoke }, row) => [invoke.index, row]));
  const facts = pageFacts(data, findings, windows, (index) => rows.get(index), notes);
  return `${dataBlock("facts", JSON.stringify(facts))}
${block}`;
}

/** If there are too many operations for a page, keeps those nearest the first counterexample. */
function around(
  all: readonly Operation[],
  findings: readonly ReportFinding[],
): { operations: readonly Operation[]; notes: string[] } {
  if (all.length <= MAX_OPERATIONS) return { operations: all, notes: [] };
  const last = findings.find(({ operations }) => operations.length > 0)?.operations.at(-1);
  const middle = last ? all.indexOf(last) : 0;
  const from = Math.max(0, Math.min(middle - MAX_OPERATIONS / 2, all.length - MAX_OPERATIONS));
  const operations = all.slice(from, from + MAX_OPERATIONS);
  const cut = countOf(all.length - operations.length, "more operation");
  return {
    operations,
    notes: [`Showing ${countText(operations.length)} operations. See history.jsonl for ${cut}.`],
  };
}

function smallEnough(operations: readonly Operation[]): { block: string; valueChars: number } {
  let block = "";
  let last: number = VALUE_CHARS[0];
  for (const valueChars of VALUE_CHARS) {
    block = dataBlock("operations", encodeTable(operations, { valueChars }));
    last = valueChars;
    if (block.length <= MAX_CHARS) break;
  }
  return { block, valueChars: last };
}
