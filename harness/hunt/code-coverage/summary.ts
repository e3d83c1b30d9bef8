// Code coverage in the terminal and in --json.

import { countOf, countText, shareText } from "../../core/text/numbers.ts";
import { oneLine } from "../../core/text/visible.ts";
import { shellWord } from "../../options/command-line.ts";
import type { CodeGap } from "./gaps.ts";
import { totalsOf } from "./lines.ts";
import { shortFunctionOf, shortNameOf, weightOf } from "./ranking.ts";
import type { CoveredFile } from "./sources.ts";

export interface CodeCoverage {
  readonly files: readonly CoveredFile[];
  /** The most important comes first. */
  readonly gaps: readonly CodeGap[];
  readonly focus: string | undefined;
  readonly lcov: string | null;
  readonly hasEarlierHunts: boolean;
  /** The programs whose tables only a remote worker has. */
  readonly withoutTable: readonly string[];
}

const MAX_GAPS = { terminal: 5, json: 20 } as const;
const MAX_TEXT_CHARS = 100;

export function codeLines(code: CodeCoverage): readonly string[] {
  if (code.files.length === 0) return noticesOf(code);
  const { errorPaths, missedBranches } = codeFacts(code);
  const main = code.gaps
    .filter((it) => it.kind === "logic")
    .slice(0, MAX_GAPS.terminal)
    .filter((it) => code.focus !== undefined || it.file.isOwn || weightOf(it.file) >= 1);
  const shown = main.map(gapFacts).map((it) => {
    const parts = it.file.replace(/(\/v\d+)?@v[^/]+/, "").split("/");
    const place = `${parts.slice(-2).join("/")}:${it.line}`;
    const what = it.text ?? countOf(it.missedLines, "line");
    return oneLine(`  ${place} in ${it.function}: ${what}`, 3 * MAX_TEXT_CHARS);
  });
  const folded = errorPaths > 0 ? `, apart from ${countOf(errorPaths, "error path")}` : "";
  const count = `Functions that ran have ${countOf(missedBranches, "missed branch", "missed branches")}${folded}`;
  const ending =
    shown.length === 0 ? "." : missedBranches > shown.length ? ". The main ones:" : ":";
  return [`Code coverage: ${totalText(code)}`, count + ending, ...shown, ...noticesOf(code)];
}

export function codeFacts(code: CodeCoverage) {
  const branches = code.gaps.filter((it) => it.kind === "logic");
  return {
    ...totalsOf(code.files),
    own: totalsOf(code.files.filter((it) => it.isOwn)),
    focus: code.focus ?? null,
    missedBranches: branches.length,
    errorPaths: code.gaps.length - branches.length,
    gaps: branches.slice(0, MAX_GAPS.json).map(gapFacts),
    notices: noticesOf(code),
    lcov: code.lcov,
  };
}

export function gapFacts(gap: CodeGap) {
  const { lastLine, line, missedLines } = gap;
  const whole = gap.text?.replace(/^\} ?| ?\{$/g, "") ?? null;
  const text =
    whole && whole.length > MAX_TEXT_CHARS ? `${whole.slice(0, MAX_TEXT_CHARS)}...` : whole;
  const file = shortNameOf(gap.file);
  return { file, line, lastLine, function: shortFunctionOf(gap), text, missedLines };
}

export function totalText({ files, focus, hasEarlierHunts }: CodeCoverage): string {
  const shares = [true, false].flatMap((isOwn) => {
    const { covered, lines } = totalsOf(files.filter((it) => it.isOwn === isOwn));
    const where = isOwn ? "the program" : "its dependencies";
    return lines > 0 ? `${shareText(covered, lines)} of ${countOf(lines, "line")} in ${where}` : [];
  });
  return `${[
    ...shares,
    ...(focus === undefined ? [] : [`within --focus ${shellWord(focus)}`]),
    ...(hasEarlierHunts ? ["including earlier hunts"] : []),
  ].join(", ")}.`;
}

export function noticesOf({ files, focus, withoutTable }: CodeCoverage): readonly string[] {
  const own = files.filter((it) => it.isOwn || focus !== undefined);
  const missing = own.filter((it) => !it.source).map(shortNameOf);
  const newer = files.filter((it) => it.source?.isNewer).map(shortNameOf);
  const notices: string[] = [];
  if (withoutTable.length > 0)
    notices.push(
      `Code coverage omits ${listed(withoutTable)}, whose code sites are not cached on this machine. Hunt one seed without --redis.`,
    );
  else if (focus !== undefined && files.length === 0)
    notices.push(
      `--focus ${shellWord(focus)} matches no file or function, so code coverage is empty. Pass a part of a path or of a function's name.`,
    );
  if (missing.length > 0)
    notices.push(
      `No source was found for ${listed(missing)}, so error paths are not folded there. Put the source in the project's folder.`,
    );
  if (newer.length > 0)
    notices.push(`The source of ${listed(newer)} is newer than the build. Rebuild the program.`);
  return notices;
}

function listed([first = "", ...others]: readonly string[]): string {
  return oneLine(first, 200) + (others.length > 0 ? ` and ${countText(others.length)} more` : "");
}
