// A *gap* is a branch that never ran, in a function that did. Line tables have no branches, so blocks are read from the
// source's indentation, which works alike in Go, Rust, C, C++ and Java.

import { type BranchKind, classify, ELSE_OF } from "./branch-kinds.ts";
import type { Line } from "./lines.ts";
import type { CoveredFile } from "./sources.ts";

export interface CodeGap {
  readonly file: CoveredFile;
  readonly function: string;
  /** The line of the condition, or else the first that never ran. */
  readonly line: number;
  readonly lastLine: number;
  /** The source at `line`. Null without the source of the build. */
  readonly text: string | null;
  readonly missedLines: number;
  readonly kind: BranchKind;
}

/** A source line that is no comment, blank line, directive or lone opening brace. */
interface Row {
  readonly number: number;
  readonly indent: number;
  readonly text: string;
  readonly code: Line | undefined;
}

const IGNORED = /^($|\/[/*]|\*( |\/|$)|#|\{$)/;
/** Compilers attribute cleanup and returns to closing braces, whichever branch ran. */
const CLOSING = /^[\])};,]+$/;
const ARM = /^(\}\s*)?(else|catch|case|default)\b|^[^"]*\s=>|^".*" =>/;
const BRANCH = /^(\}\s*)?(if|for|while)\b|= if\b|\belse \{$/;
const CONTINUED = /([,(=+.]|&&|\|\|)$/;

export function gapsIn(file: CoveredFile): readonly CodeGap[] {
  const { lines, source } = file;
  if (!lines.some(startsGap)) return [];
  if (!source || source.isNewer) return gapsWithoutSource(file);
  const rows = rowsOf(source.texts, lines);
  const gaps: CodeGap[] = [];
  for (let at = 0; at < rows.length; at++) {
    const { code } = rows[at] as Row;
    if (!code || !startsGap(code) || isInlinedCall(rows[at] as Row)) continue;
    const block = missedBlockAt(rows, at);
    const head = block && headOf(rows, at);
    if (!block || head === null) continue;
    const text = conditionAt(rows, head);
    const isAfterExit = head === at && !ARM.test(text);
    const body = head === at && !isAfterExit && block.length > 1 ? block.slice(1) : block;
    gaps.push({
      file,
      function: code.function,
      line: (rows[head] as Row).number,
      lastLine: (block.at(-1) as Row).number,
      text: isAfterExit ? `(never reached) ${text}` : text,
      missedLines: block.filter((it) => it.code).length,
      kind: classify(isAfterExit ? "" : text, statementsOf(body)),
    });
    at += block.length - 1;
  }
  return gaps;
}

function startsGap(line: Line): boolean {
  return line.hasFunctionRun && !line.hasRun;
}

/** Go attributes an inlined function's early return to the line of the call, which may have no other code. */
function isInlinedCall({ code, text }: Row): boolean {
  const callee = code?.inlined?.match(/\w+$/)?.[0];
  return callee !== undefined && text.includes(`${callee}(`);
}

function opensBranch(text: string): boolean {
  return ARM.test(text) || BRANCH.test(text);
}

function gapsWithoutSource(file: CoveredFile): readonly CodeGap[] {
  const gaps: CodeGap[] = [];
  file.lines.forEach((it, at) => {
    if (!startsGap(it)) return;
    const last = gaps.at(-1);
    const goesOn = last?.function === it.function && last.lastLine === file.lines[at - 1]?.number;
    const { line = it.number, missedLines = 0 } = (goesOn && gaps.pop()) || {};
    const extent = { line, lastLine: it.number, missedLines: missedLines + 1 };
    gaps.push({ ...extent, file, function: it.function, text: null, kind: "logic" });
  });
  return gaps;
}

function rowsOf(texts: readonly string[], lines: readonly Line[]): readonly Row[] {
  const byNumber = new Map(lines.map((it) => [it.number, it]));
  return texts.flatMap((whole, at) => {
    const text = whole.replace(/\s\/\/ .*|\s\/\*[^*]*\*\/$/, "").trim();
    if (IGNORED.test(text)) return [];
    const indent = whole.replaceAll("\t", "        ").search(/\S/);
    const code = CLOSING.test(text) ? undefined : byNumber.get(at + 1);
    return { number: at + 1, indent, text, code };
  });
}

/** The rows up to the end of the block. Null if one has run: then the optimizer has only moved the first row's code. */
function missedBlockAt(rows: readonly Row[], first: number): readonly Row[] | null {
  const { indent, text } = rows[first] as Row;
  const least = ARM.test(text) ? indent + 1 : indent;
  let end = first + 1;
  for (; (rows[end]?.indent ?? -1) >= least; end++) if (rows[end]?.code?.hasRun) return null;
  return rows.slice(first, end);
}

/** The row that opens the branch, or `first` itself after an early exit. Null if `first` starts no branch. */
function headOf(rows: readonly Row[], first: number): number | null {
  const { indent, text } = rows[first] as Row;
  if (ARM.test(text)) return first;
  if (CONTINUED.test(rows[first - 1]?.text ?? "") || /^[.&|?:]/.test(text)) return null;
  let isAfterBlock = false;
  for (let at = first - 1; at >= 0; at--) {
    const row = rows[at] as Row;
    if (row.indent < indent && !row.text.startsWith(")")) return opensBranch(row.text) ? at : null;
    isAfterBlock ||= /^\}$|\b(return|continue|break|goto)\b/.test(row.text);
    if (!row.code?.hasRun) continue;
    if (isAfterBlock) return first;
    // Only the further lines of a long condition may have run.
    if (!/(\{|&&|\|\|)$|^(&&|\|\|)/.test(row.text)) return null;
  }
  return null;
}

/** A plain `else` says little without its `if`. */
function conditionAt(rows: readonly Row[], head: number): string {
  const { indent, text } = rows[head] as Row;
  if (!/^(\}\s*)?else\s*\{?$/.test(text)) return text;
  const opening = rows.findLast((it, at) => at < head && it.indent <= indent && /\w/.test(it.text));
  return ELSE_OF + (opening?.text.replace(/^\}?\s*else /, "") ?? "");
}

function statementsOf(rows: readonly Row[]): readonly string[] {
  return rows
    .map((it) => it.text)
    .join("\n")
    .replace(/(?<=[,(+.])\n|\n(?=[.+)"]|<<)/g, " ")
    .split("\n")
    .filter((it) => !CLOSING.test(it));
}
