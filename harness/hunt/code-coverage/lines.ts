import { posix } from "node:path";
import { compareTexts } from "../../core/values/text-order.ts";
import { type CodeTable, focusOn, KIND } from "../../simulator/code/code.ts";

export interface Build {
  readonly table: CodeTable;
  readonly ran: Uint8Array;
  readonly builtMs?: number | undefined;
}

export interface Line {
  readonly number: number;
  readonly hasRun: boolean;
  readonly function: string;
  readonly hasFunctionRun: boolean;
  /** Another function whose inlined code directly follows this line's, and has run. */
  readonly inlined?: string | undefined;
}

export interface FileLines {
  /** As the compiler recorded it. */
  readonly name: string;
  readonly isOwn: boolean;
  readonly builtMs: number | undefined;
  /** Those that have code, in ascending order. */
  readonly lines: readonly Line[];
}

interface Merged {
  isOwn: boolean;
  readonly builtMs: number | undefined;
  readonly lines: Map<number, Line>;
}

/** Merges sites by file and line. Inlining and generics copy a line, which has run if any copy has. */
export function linesOf(builds: readonly Build[], focus?: string): readonly FileLines[] {
  const files = new Map<string, Merged>();
  for (const build of builds) addBuild(files, build, focusOn(build.table, focus));
  return [...files]
    .sort(([a], [b]) => compareTexts(a, b))
    .map(([name, it]) => ({
      ...it,
      name,
      lines: [...it.lines.values()].sort((a, b) => a.number - b.number),
    }));
}

export function totalsOf(files: readonly FileLines[]): { covered: number; lines: number } {
  return {
    covered: files.reduce((sum, { lines }) => sum + lines.filter((it) => it.hasRun).length, 0),
    lines: files.reduce((sum, { lines }) => sum + lines.length, 0),
  };
}

function addBuild(
  files: Map<string, Merged>,
  { builtMs, ran, table }: Build,
  isInFocus: (site: number) => boolean,
): void {
  const entered = new Set(table.functions.filter((_, site) => ran[site]));
  const names = new Map(
    [...new Set(table.files)].map((it) => [it, posix.normalize(table.texts[it] as string)]),
  );
  table.kinds.forEach((kind, site) => {
    const number = table.lines[site] as number;
    if (!(kind & KIND.line) || number === 0 || !isInFocus(site)) return;
    const name = names.get(table.files[site] as number) as string;
    const file: Merged = files.get(name) ?? { isOwn: false, builtMs, lines: new Map() };
    files.set(name, file);
    file.isOwn ||= Boolean(kind & KIND.own);
    const owner = table.functions[site] as number;
    const [hasRun, hasFunctionRun] = [Boolean(ran[site]), entered.has(owner)];
    const known = file.lines.get(number);
    if (known && known.hasRun >= hasRun && known.hasFunctionRun >= hasFunctionRun) return;
    file.lines.set(number, {
      number,
      hasRun,
      hasFunctionRun,
      function: table.texts[owner] as string,
      inlined: ran[site + 1] ? inlinedAfter(table, site) : undefined,
    });
  });
}

function inlinedAfter({ functions, kinds, texts }: CodeTable, site: number): string | undefined {
  const next = functions[site + 1] as number;
  const isEntry = (kinds[site + 1] as number) & KIND.function;
  return isEntry || next === functions[site] ? undefined : texts[next];
}
