// Selects what the hunt's page shows. A large server has far more source than one page can hold.

import { basename, dirname } from "node:path";
import { clip } from "../../core/text/visible.ts";
import type { CodePage, Listing } from "../../report/report.ts";
import type { CodeGap } from "./gaps.ts";
import { totalsOf } from "./lines.ts";
import { shortNameOf, weightOf } from "./ranking.ts";
import type { CoveredFile } from "./sources.ts";
import { type CodeCoverage, codeFacts, gapFacts, totalText } from "./summary.ts";

const MAX = { gaps: 50, excerptLines: 16, files: 1_500, sourceChars: 3e6, lineChars: 300 } as const;
const MARKUP_CHARS_PER_LINE = 20;
const CONTEXT_LINES = 2;

export function codePage(code: CodeCoverage): CodePage {
  const ofKind = (kind: CodeGap["kind"]) => code.gaps.filter((it) => it.kind === kind);
  const [branches, errors] = [ofKind("logic").slice(0, MAX.gaps), ofKind("error")];
  const files = byImportance(code.files, branches).slice(0, MAX.files);
  const ids = idsOfShown(files);
  const described = (gap: CodeGap) => {
    const from = Math.max(1, gap.line - CONTEXT_LINES);
    const to = Math.min(gap.lastLine + CONTEXT_LINES, from + MAX.excerptLines);
    const excerpt = gap.text === null ? null : listingOf(gap.file, errors, from, to);
    return { ...gapFacts(gap), excerpt, fileId: ids.get(gap.file) };
  };
  const folders = new Map<string, CoveredFile[]>();
  for (const file of new Set([...files, ...code.files])) {
    const name = dirname(shortNameOf(file));
    folders.set(name, [...(folders.get(name) ?? []), file]);
  }
  const listed = new Set(files);
  return {
    ...codeFacts(code),
    total: totalText(code),
    gaps: branches.map(described),
    errors: errors.slice(0, MAX.gaps).map(described),
    unlistedFiles: code.files.length - files.length,
    folders: [...folders]
      .map(([name, all]) => ({
        ...totalsOf(all),
        name,
        files: all
          .filter((it) => listed.has(it))
          .map((it) => ({
            ...totalsOf([it]),
            name: basename(it.name),
            id: ids.get(it),
            remark: remarkOn(it, ids.has(it)),
            listing: ids.has(it) ? listingOf(it, errors, 1, Infinity) : null,
          })),
      }))
      .filter((it) => it.files.length > 0),
  };
}

function byImportance(files: readonly CoveredFile[], gaps: readonly CodeGap[]): CoveredFile[] {
  const others = files
    .map((file) => ({ file, score: weightOf(file) * Math.log2(4 + totalsOf([file]).covered) }))
    .sort((a, b) => b.score - a.score);
  return [...new Set([...gaps, ...others].map((it) => it.file))];
}

function idsOfShown(files: readonly CoveredFile[]): ReadonlyMap<CoveredFile, string> {
  const ids = new Map<CoveredFile, string>();
  let left: number = MAX.sourceChars;
  for (const file of files) {
    const size = file.source?.texts.reduce((sum, it) => sum + it.length + MARKUP_CHARS_PER_LINE, 0);
    if (size === undefined || size > left) continue;
    left -= size;
    ids.set(file, `source-${ids.size}`);
  }
  return ids;
}

function remarkOn({ source }: CoveredFile, isShown: boolean): string | null {
  if (!source) return "source not found";
  if (source.isNewer) return "newer than the build, so the marks may be on the wrong lines";
  return isShown ? null : "source omitted to keep this page small";
}

function listingOf(
  file: CoveredFile,
  errors: readonly CodeGap[],
  from: number,
  to: number,
): Listing {
  const ran = new Map(file.lines.map((it) => [it.number, it.hasRun]));
  const here = errors.filter((it) => it.file === file);
  return (file.source?.texts ?? []).slice(from - 1, to).map((whole, at) => {
    const [number, text] = [from + at, clip(whole, MAX.lineChars)];
    if (!ran.has(number)) return { number, text };
    if (ran.get(number)) return { number, text, state: "ran" };
    const isError = here.some((it) => it.line <= number && number <= it.lastLine);
    return { number, text, state: isError ? "error-path" : "missed" };
  });
}
